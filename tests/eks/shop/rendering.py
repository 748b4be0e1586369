"""The shop's objects as Kustomize builds them, and its files as Vault's agent writes them."""

import hashlib
import re
from urllib.parse import quote_plus

from sightline_core import yaml_writer
from sightline_eks.components import shop
from tests.support import fast_yaml
from tests.support.servers.commands import kubectl

_TEMPLATE = "vault.hashicorp.com/agent-inject-template-"
_SECRET = re.compile(r'\{\{ with secret "([^"]+)" \}\}\{\{ \.Data\.data\.(\w+)(.*?) \}\}\{\{ end \}\}')
_FUNCTIONS = {
    "urlquery": quote_plus,
    'replaceAll "+" "%20"': lambda text: text.replace("+", "%20"),
    "sha256Hex": lambda text: hashlib.sha256(text.encode()).hexdigest(),
}


def kustomize(env, folder):
    """Return the output of `kubectl kustomize` for an environment's overlay."""
    (part,) = shop.build(env)
    overlay = f"{env.name}/kubernetes/shop/manifests"
    files = {f"{overlay}/{name}": yaml_writer.dump(*objects) for name, objects in part.manifests.items()}
    for path, text in (files | dict(part.files)).items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    done = kubectl(folder, folder / "no-cluster").run("kustomize", overlay)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def list_pods(text):
    """Return the pod templates of a build by the name of their workload."""
    objects = fast_yaml.safe_load_all(text)
    return {
        each["metadata"]["name"]: each["spec"]["template"] for each in objects if "template" in each.get("spec", ())
    }


def list_templates(pod):
    annotations = pod["metadata"]["annotations"]
    return {key.removeprefix(_TEMPLATE): text for key, text in annotations.items() if key.startswith(_TEMPLATE)}


def list_secrets(template):
    """Return the paths and keys that a template reads."""
    return {(path, key) for path, key, _ in _SECRET.findall(template)}


def invent_secret(path, key, version=1):
    """Return a value with what URLs, shells, SQL and Redis's files would misread."""
    return f"""{path} {key} {version} '"`$(id)` +%20@:/#?\\é"""


def fill(template, version=1):
    """Return the file of a template; test_templates.py compares this with the real agent."""

    def read(found):
        value = invent_secret(found[1], found[2], version)
        for function in found[3].split(" | ")[1:]:
            value = _FUNCTIONS[function](value)
        return value

    return _SECRET.sub(read, template)
