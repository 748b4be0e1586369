"""What pipelines install and check out, on GitHub and GitLab."""

import random

import pytest

from sightline_compliance.collectors.development.install_commands import find_unpinned
from tests.compliance.development.test_dependencies import LOCKS, PIN
from tests.compliance.development.test_source import DIGEST, write_workflow

URL, COMMIT = "https://example.test/get.sh", "c" * 40
HEAD = "${{ github.event.pull_request.head.sha }}"
UNPINNED = [
    f"curl -sSL {URL} | sudo -E bash -es -- a >log",
    f"wget -qO- {URL} |\n tee log | A=1 python3 -",
    f'/bin/bash -c "$(curl -fsSL {URL})"',
    f"source <(curl {URL})",
    f"sudo sh -c 'curl {URL} | sh'",
    f"curl -Lo /opt/tool \\\n {URL} && chmod +x /opt/tool",
    f"wget {URL}; sha256sum get.sh; sh ./get.sh",
    f"irm {URL} | iex",
    "# don't\n.venv/bin/python -m pip install a==1.0 # it's new",
    "uv pip install .",
    "pip install -r loose.txt",
    "npm i -g a",
    "npx -y other",
    "go install example.test/a@latest",
    "cargo install a --locked",
    "uvx a",
]
PINNED = [
    f"curl {URL} | python -m json.tool",
    f"curl {URL} || bash",
    f"curl -O {URL}; chmod +x get.sh\necho a get.sh | sha256sum -c\nsh get.sh",
    f"# curl {URL} | sh\necho 'pip install a; curl {URL} | sh'",
    "pip install --require-hashes -r loose.txt",
    "pip install -i $INDEX -r ./requirements.txt >log 2>&1",
    "pip install --no-deps -e . dist/*.whl",
    "npm ci && npx a",
    "go install ./cmd/a; go install example.test/a@$VERSION",
    "cargo install --list || cargo install a --version 1.0.0 --locked",
]


@pytest.mark.parametrize("script", UNPINNED + PINNED)
def test_code_from_the_network_needs_a_hash(script, shop):
    """Comments, messages and downloads of data are no problem."""
    shop.write({"requirements.txt": PIN, "loose.txt": "a", "package-lock.json": LOCKS["package-lock.json"]})
    write_workflow(shop, {"uses": f"a/b@{COMMIT}"}, {"run": script}, env={"VERSION": "v1.2.3"})
    assert len(shop.problems("pinned-actions")) == (script in UNPINNED)


def test_a_download_can_be_run_by_a_later_step(shop):
    """Steps share their files."""
    assert len(write_workflow(shop, {"run": f"wget {URL}"}, {"run": "./get.sh"}).problems("pinned-actions")) == 1


def test_any_script_is_read_and_its_arguments_are_never_quoted():
    """They can have a password."""
    words, generator = " ".join(UNPINNED + PINNED).split(" "), random.Random(1)
    for _ in range(300):
        script = " ".join(generator.choices(words, k=12))
        assert "example" not in "".join(find_unpinned(script, lambda _kind, _name: False, set()))


def check_out(expression):
    return {"uses": "actions/checkout@v5", "with": {"ref": f"${{{{ {expression} }}}}"}}


OUTPUT = {"id": "find", "run": 'echo "commit=$HEAD" >> "$GITHUB_OUTPUT"'}


@pytest.mark.parametrize(
    "job",
    [
        {"steps": [check_out("env.HEAD")]},
        {"env": {"REF": "${{ env['HEAD'] }}"}, "steps": [check_out("env.REF")]},
        {"steps": [{"run": 'git checkout "${HEAD}"'}]},
        {"steps": [{"run": "git fetch origin $HEAD\ngit reset --hard FETCH_HEAD"}]},
        {"steps": [{"run": 'echo "REF=$HEAD" >> $GITHUB_ENV'}, check_out("env.REF")]},
        {"steps": [OUTPUT, check_out("steps.find.outputs.commit")]},
        {"steps": [check_out("needs.b.outputs.ref")]},
        {"strategy": {"matrix": {"ref": ["${{ needs.b.outputs.ref }}"]}}, "steps": [check_out("matrix.ref")]},
        {"steps": [{"uses": "./local", "with": {"ref": "${{ env.HEAD }}"}}]},
        {"uses": "./.github/workflows/b.yml", "with": {"ref": "${{ needs.b.outputs.ref }}"}},
    ],
)
def test_a_proposed_commit_is_followed_to_its_checkout(job, shop):
    """The same way is safe for the commit of the base."""
    called = {"steps": [check_out("inputs.ref")]}
    shop.write({"local/action.yml": {"runs": called}, ".github/workflows/b.yml": {"jobs": {"a": called}}})
    jobs = {"a": job, "b": {"steps": [OUTPUT], "outputs": {"ref": "${{ steps.find.outputs.commit }}"}}}
    for value, count in ((HEAD, 1), (HEAD.replace("head", "base"), 0)):
        write_workflow(shop, on="pull_request_target", jobs=jobs, env={"HEAD": value})
        assert len(shop.problems("workflow-injection")) == count


def test_a_title_is_followed_into_a_local_action(shop):
    """The problem is where it is expanded."""
    shop.write({"local/action.yml": {"runs": {"steps": [{"run": "echo ${{ inputs.text }}"}]}}})
    write_workflow(shop, {"uses": "./local", "with": {"text": "${{ github.event.issue.title }}"}})
    assert shop.problems("workflow-injection") == ["local/action.yml:1: inputs.text is expanded in a script"]


def test_all_that_a_pipeline_of_gitlab_runs_must_be_pinned(shop):
    """Local includes are followed, also in a circle."""
    pipeline = f"""\
include:
  - /ci/*.yml
  - {{project: a/b, file: c.yml}}
  - {{project: a/b, file: c.yml, ref: {COMMIT}}}
  - component: example.test/a/b@1.0
  - {{remote: "https://example.test/a.yml", integrity: sha256-a}}
variables: {{GOOD: a{DIGEST}, BAD: {{value: "b:1"}}}}
default: {{image: $GOOD, services: [{{name: "db:1"}}]}}
.base: {{image: {{name: "${{BAD}}"}}}}
spec:
  image: !reference [.base, image]
  script: [[pip install a]]
"""
    shop.write({".gitlab-ci.yml": pipeline, "ci/a.yml": "include: .gitlab-ci.yml\nimage: python:latest"}, source=".")
    assert [problem.removesuffix(" is not pinned") for problem in shop.problems("pinned-actions")] == [
        ".gitlab-ci.yml: a/b@HEAD",
        ".gitlab-ci.yml: example.test/a/b@1.0",
        ".gitlab-ci.yml:8: db:1",
        ".gitlab-ci.yml:9: b:1",
        ".gitlab-ci.yml:10: `pip install` takes packages that no hash fixes",
        "ci/a.yml: python:latest",
    ]
