"""An image or a file that verifies, and forgeries, each of which changes one thing about it."""

import hashlib
import io
import json
from collections.abc import Callable
from contextlib import redirect_stdout
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from sightline_core.cli import run
from sightline_signing import intoto
from sightline_signing.predicates import PROVENANCE, SIGNATURE
from sightline_signing.registry.references import Image
from tests.signing.policies import write_policy
from tests.signing.registry.memory import MemoryRegistry

SOURCE = "https://github.com/acme/shop"


@dataclass
class Scene:
    """At first, `owner` has signed `image` and its provenance, as the policy requires; `other` is another image.

    With `content`, the artifact is a file instead.
    """

    folder: Path
    registry: MemoryRegistry
    image: Image
    other: Image
    owner: Any
    signers: dict
    policy: dict | None = field(default_factory=dict)
    """Further fields of the policy; None for no file."""
    rule: dict = field(default_factory=dict)
    more_rules: tuple = ()
    signatures: list = field(default_factory=list)
    attestations: list = field(default_factory=list)
    legacy: list = field(default_factory=list)
    answers: dict = field(default_factory=dict)
    """What the registry answers instead, by the path in the repository."""
    name: str = ""
    """What is verified, if it is not `image`."""
    content: bytes | None = None

    def __post_init__(self):
        self.signatures, self.attestations = [self.sign()], [self.attest()]

    def put(self, **changes):
        """Change fields."""
        for name, value in changes.items():
            assert hasattr(self, name)
            setattr(self, name, value)

    def write_statement(self, kind=SIGNATURE, *, of=None, repository=None, predicate=None):
        """Return a statement about the artifact, or about the image `of`."""
        image = of or self.image
        subject = {"digest": {"sha256": image.digest.removeprefix("sha256:")}}
        if self.content is not None and of is None:
            subject = {"name": "shop.whl", "digest": {"sha256": hashlib.sha256(self.content).hexdigest()}}
        elif repository != "":
            subject["annotations"] = {"repository": repository or image.repository}
        statement = {"_type": intoto.STATEMENT, "subject": [subject], "predicateType": kind}
        return json.dumps(statement | {"predicate": predicate or {}}).encode()

    def sign(self, by=None, **about):
        """Return the signature of an image."""
        return (by or self.owner).sign_statement(self.write_statement(**about))

    def attest(self, by=None, kind=PROVENANCE, source=SOURCE, **about):
        """Return an attestation whose predicate is provenance, whatever its type."""
        predicate = {"buildDefinition": {"externalParameters": {"workflow": {"repository": source}}}}
        return self.sign(by, kind=kind, predicate=predicate, **about)

    def sign_legacy(self, by=None, *, of=None, repository=None):
        """Return the payload and the annotations of a signature of cosign 2."""
        critical = {
            "identity": {"docker-reference": repository or self.image.repository},
            "image": {"docker-manifest-digest": (of or self.image).digest},
            "type": "cosign container image signature",
        }
        payload = json.dumps({"critical": critical, "optional": None}).encode()
        return payload, {"dev.cosignproject.cosign/signature": (by or self.owner).sign(payload)}

    def use_file(self, content=b"a wheel"):
        """Make the artifact a file, with its signature and its provenance."""
        self.content = content
        self.signatures, self.attestations = [self.owner.sign_blob(content)], [self.attest()]

    def publish(self):
        """Write the policy and the evidence, and return the arguments that verify it."""
        rule = {"name": "shop", "images": [f"{self.registry.host}/acme/*"], "files": ["*.whl"], "signers": ["owner"]}
        rule |= {"attestations": [{"type": "provenance", "source": SOURCE}]} | self.rule
        file = write_policy(self.folder, signers=self.signers, rules=[rule, *self.more_rules], **self.policy or {})
        if self.policy is None:
            file.unlink()
        bundles = [each if isinstance(each, bytes) else dump(each) for each in (*self.signatures, *self.attestations)]
        artifact = ["image", self._push(bundles)] if self.content is None else ["blob", self._save(bundles)]
        return ["verify", *artifact, "--policy", str(file), "--offline", "--json"]

    def verify(self):
        """Return the exit code of `sightline verify`, and its output."""
        with redirect_stdout(io.StringIO()) as output:
            return run(self.publish()), json.loads(output.getvalue())

    def _push(self, bundles):
        self.registry.restore()
        for bundle in bundles:
            self.registry.attach(self.image, bundle)
        for payload, annotations in self.legacy:
            self.registry.attach_legacy(self.image, payload, annotations)
        for path, answer in self.answers.items():
            self.registry.put(self.image, path, answer)
        return self.name or str(self.image)

    def _save(self, bundles):
        for stale in self.folder.glob("*.sigstore.json"):
            stale.unlink()
        file = self.folder / (self.name or "shop.whl")
        file.write_bytes(self.content)
        for number, bundle in enumerate(bundles):
            file.with_name(f"{file.name}.{number}.sigstore.json").write_bytes(bundle)
        return str(file)


@dataclass(frozen=True)
class Forgery:
    """`forge` turns a scene that verifies, after `given`, into one that is refused with this code and these words."""

    name: str
    code: str
    words: str
    forge: Callable[[Scene], object]
    given: Callable[[Scene], object] = lambda _scene: None

    def __str__(self):
        """Return the name of its test."""
        return self.name

    def check(self, scene):
        """Verify the control, and then the forgery."""
        self.given(scene)
        status, output = scene.verify()
        assert status == 0, output["diagnostics"]
        self.forge(scene)
        self.check_refusal(*scene.verify())

    def check_refusal(self, status, output):
        """The first reason is the expected one, has a next step, and quotes no key or certificate."""
        assert status == (2 if self.code == "CORE005" else 1), output
        reason = output["diagnostics"][0]
        assert (reason["code"], reason["severity"]) == (self.code, "error"), output["diagnostics"]
        assert self.words in f"{reason['message']}: {reason.get('note')}", reason
        assert reason.get("help"), reason
        assert not any(start in json.dumps(output) for start in ("-----BEGIN", "MIIC", "MFkw")), output


def dump(bundle):
    """Return a bundle as bytes."""
    return json.dumps(bundle).encode()


def signed(make):
    """Return a step that replaces the signatures by the one that `make` returns for the scene."""
    return lambda scene: scene.put(signatures=[make(scene)])


def attested(make):
    """Return a step that replaces the attestations by one."""
    return lambda scene: scene.put(attestations=[make(scene)])


def signed_legacy(make):
    """Return a step that replaces the signatures by a legacy one."""
    return lambda scene: scene.put(signatures=[], legacy=[make(scene)])


def ruled(**fields):
    """Return a step that changes the rule."""
    return lambda scene: scene.rule.update(fields)
