"""A publisher with a key, who writes releases of the product `shop` as cosign would sign them."""

import json

from sightline_signing import intoto
from sightline_signing.predicates import SIGNATURE
from sightline_signing.release.manifest import write_manifest
from tests.signing.forgeries.parties import KeyHolder
from tests.signing.policies import write_policy

COMMIT = "c" * 40
LISTING = "shop.release.json"


class Publisher:
    """Its folder has `signing.yaml`, which trusts its key for every file and image."""

    def __init__(self, folder):
        self.folder, self.holder = folder, KeyHolder()
        (folder / "ci.pub").write_bytes(self.holder.pem)
        self.write_policy()

    def write_policy(self, *more_rules, revoked=(), **fields):
        """Write the policy again, with other fields of its rule."""
        rule = {"name": "shop", "files": ["*"], "images": ["**"], "signers": ["ci"]} | fields
        signers = {"ci": {"key": {"public": "ci.pub"}}}
        write_policy(self.folder, signers=signers, rules=[rule, *more_rules], revoked=list(revoked))

    def publish(self, where="release", *, name="shop", version="1.2.0", images=()):
        """Write a signed release with two files of the same size, and return its folder."""
        folder = self.folder / where
        folder.mkdir()
        for file in ("shop.whl", "shop.tgz"):
            (folder / file).write_text(f"{file} of {name} {version}\n")
        write_manifest(folder, name=name, release=version, commit=COMMIT, images=[str(image) for image in images])
        for file in list(folder.iterdir()):
            self.sign(file)
        return folder

    def sign(self, file, holder=None):
        """Write the signature of a file beside it."""
        bundle = (holder or self.holder).sign_blob(file.read_bytes())
        file.with_name(f"{file.name}.sigstore.json").write_text(json.dumps(bundle))

    def sign_image(self, registry, image):
        """Store the signature of an image."""
        subject = {"digest": {"sha256": image.digest[7:]}, "annotations": {"repository": image.repository}}
        statement = {"_type": intoto.STATEMENT, "subject": [subject], "predicateType": SIGNATURE, "predicate": {}}
        registry.attach(image, json.dumps(self.holder.sign_statement(json.dumps(statement).encode())).encode())

    def rewrite(self, folder, old, new):
        """Change a text of the manifest, and sign that."""
        text = (folder / LISTING).read_text()
        assert old in text
        (folder / LISTING).write_text(text.replace(old, new, 1))
        self.sign(folder / LISTING)
