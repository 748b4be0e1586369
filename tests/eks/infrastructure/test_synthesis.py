"""Templates are the same everywhere, and valid."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from sightline_core import installation
from sightline_core.errors import SightlineError
from sightline_eks.infrastructure import synthesis
from sightline_eks.infrastructure.needs import render_replicas
from tests.eks.fleets import SPECS, environment
from tests.eks.infrastructure.stacks import find_environment, find_resources, read_template, render

ELSEWHERE = """
import sys
from pathlib import Path
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.loader import load

fleet = load(Path(sys.argv[1])).fleet
assert "aws_cdk" not in sys.modules
sys.stdout.write(render_template(fleet.select(["prod"])[0]))
"""


@pytest.mark.costly
@pytest.mark.slow
def test_another_process_without_node_gives_the_same_bytes(tmp_path):
    """Validation does not start the CDK. That needs no PATH, prints nothing, and leaves nothing behind."""
    variables = {"PATH": "", "HOME": str(Path.home()), "TMPDIR": str(tmp_path), "AWS_EC2_METADATA_DISABLED": "true"}
    done = subprocess.run(
        [sys.executable, "-c", ELSEWHERE, SPECS],
        env=variables,
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.stderr, done.stdout) == ("", render("prod"))
    assert list(tmp_path.iterdir()) == []


@pytest.mark.costly
@pytest.mark.parametrize("name", ["hub", "prod", "edge-2"])
def test_cfn_lint_finds_nothing(name):
    """No template has a suppression. Each is checked for its own region."""
    from cfnlint.api import ManualArgs, lint

    env = find_environment(name)
    texts = {render(name): env.spec.region} | dict.fromkeys(render_replicas(env).values(), "ap-northeast-3")
    for text, region in texts.items():
        assert '"Metadata"' not in text
        assert lint(text, config=ManualArgs(regions=[region])) == []


@pytest.mark.slow
def test_a_replicated_bucket_has_a_second_template():
    """The two templates name each other's bucket, role and key, and the second one refuses the first region."""
    ((path, text),) = render_replicas(find_environment("edge-2")).items()
    first, second = read_template("edge-2"), json.loads(text)
    assert path == "edge-2/aws/replicas/Billing.json"
    (rule,) = find_resources(first, "S3::Bucket")["AcmeInvoicesBucket"]["ReplicationConfiguration"]["Rules"]
    (replica,) = find_resources(second, "S3::Bucket").values()
    assert rule["Destination"]["Bucket"]["Fn::Sub"].endswith(f":::{replica['BucketName']}")
    aliases = {resource["AliasName"] for resource in find_resources(second, "KMS::Alias").values()}
    assert rule["Destination"]["EncryptionConfiguration"]["ReplicaKmsKeyID"]["Fn::Sub"].rpartition(":")[2] in aliases
    assert f"role{find_resources(first, 'IAM::Role')['AcmeInvoicesCopier']['Path']}*" in text
    assert first["Outputs"]["BillingReplicaParameters"]["Value"] == {"Fn::Sub": "SigningKeyId=${SigningKey}"}
    assert "SigningKeyId" in second["Parameters"]
    assert second["Rules"]["Region"]["Assertions"][0]["Assert"]["Fn::Contains"][0] == ["ap-northeast-3"]


def test_without_the_extra_the_error_says_how_to_install_it(monkeypatch):
    """The CDK is not imported."""
    monkeypatch.setattr(installation, "find_spec", lambda _: None)
    with pytest.raises(SightlineError, match="needs the extra `eks`"):
        synthesis.render_template(environment("hub"))


def test_a_stack_beyond_the_limit_of_cloudformation_is_refused(monkeypatch):
    """The resources of the needs count, too."""
    resources = {f"Queue{number}": {"Type": "AWS::SQS::Queue"} for number in range(499)}
    monkeypatch.setattr(synthesis, "_synthesize", lambda _: {"Resources": resources, "Outputs": {}})
    with pytest.raises(SightlineError, match=r"has 5\d\d resources"):
        synthesis.render_template(environment("hub"))
