"""Checks of tracked files: secrets, owners, images and workflows."""

import base64
import hashlib
import shutil
import subprocess
import sys

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.checks.development import source
from sightline_compliance.collectors.development.secret_scanner import find_secrets
from sightline_compliance.reports.html_report import HASH_FILES
from sightline_core.errors import SightlineError
from tests.compliance.development.secret_examples import HARMLESS, SECRETS, fill
from tests.support import fast_yaml as yaml

RANDOM = base64.b32encode(hashlib.sha512(b"1").digest()).decode()
MIXED = base64.b64encode(hashlib.sha512(b"2").digest(), b"aB").decode()
KEY = "-----BEGIN RSA PRIVATE" + " KEY-----"
DIGEST = "@sha256:" + "a" * 64


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        (f"id = AKIA{RANDOM[:16]}", "an AWS access key"),
        (f'token: "ghp_{MIXED[:36]}"', "a GitHub token"),
        (f"VAULT=hvs.{MIXED[:24]}", "a Vault token"),
        (f"{KEY}\n{MIXED[:64]}", "a private key"),
        (f'{{"private_key": "{KEY}\\n{MIXED[:64]}"}}', "a private key"),
        (f"{KEY}\nProc-Type: 4,ENCRYPTED\n\n{MIXED[:64]}", "a private key"),
        (f"postgres://shop:{MIXED[:20]}@db.shop.internal/shop", "a password in a URL"),
        (f"DD_API_KEY={hashlib.sha256(b'3').hexdigest()[:32]}", "a random value that is named like a secret"),
        (f"dbPassword := '{MIXED[:20]}'", "a random value that is named like a secret"),
        ("id = AKIA" + "IOSFODNN7EXAMPLE", None),
        ("token = ghp_" + "x" * 36, None),
        (f'if text.startswith("{KEY}"):', None),
        ("postgres://shop:${PASSWORD}@db.shop.internal/shop", None),
        ("if !hasApiKey || !e2eAwsKeypairNameBool {", None),
        ("token = read_token_from_s3_bucket", None),
        ("password: ${{ secrets.REGISTRY_PASSWORD }}", None),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_a_secret_is_named_by_its_line_and_kind_only(line, kind, encoding, shop):
    """Placeholders and references are none."""
    shop.write({"app.txt": f"first\n{line}\n".replace("\n", "\r\n").encode(encoding)}, source=".")
    assert shop.problems("tracked-secrets") == ([f"app.txt:2: {kind}"] if kind else [])


def test_keys_are_found_in_common_syntaxes_and_their_look_alikes_are_not():
    """The exceptions have neither a name nor a known form. A random password can look like a phrase."""
    missed = [text for _, text in SECRETS if sum(bool(find_secrets(fill(text, seed))) for seed in range(10)) < 6]
    assert [text[:8] for text in missed] == [
        "git clon",
        "mysql -u",
        "dop_v1_«",
        "shpat_«h",
        "glsa_«mi",
        "dckr_pat",
        "eyJhbGci",
    ]
    assert [text for _, text in HARMLESS if any(find_secrets(fill(text, seed)) for seed in range(10))] == []


@pytest.mark.parametrize(
    "text",
    [
        "api_key: &shared «hex32»",
        "api_keys:\n  - «hex32»",
        "- name: DD_API_KEY\n  value: >-\n    «hex32»",
        'API_KEY: Optional[bytes] = (\n    b"«hex32»"\n)',
        "<key>API_KEY</key>\n<string>«hex32»</string>",
        'apiKey: {{ .Values.apiKey | default "«hex32»" }}',
        "echo DATADOG_KEY=«hex32»>.env",
        "STATUSPAGE_TOKEN=«hex32»",
        "VAULT_SECRET_ID=«hex8»-«hex4»-«hex4»-«hex4»-«hex12»",
        "exporters:\n  datadog:\n    api:\n      site: datadoghq.eu\n      key: «hex32»",
        "args:\n  - --api-key\n  - «hex32»",
        '{"DD_API_KEY": {"value": "«hex32»"}}',
        'headers = {"Authorization": f"Bearer «mix40»"}',
        "gh secret set DD_API_KEY --body «hex32»",
        "aws ssm put-parameter --name /datadog/api_key --value «hex32»",
        "<name>dd.api.key</name><value>«hex32»</value>",
        "<password><![CDATA[«hex32»]]></password>",
        'var apiKey string = "«hex32»"',
        'apiKey := []byte("«hex32»")',
        'ApiKey: aws.String("«hex32»"),',
        'char api_key[] = "«hex32»";',
        'api_key: str | None = "«hex32»"',
        'var apiKey = @"«hex32»";',
        "licensekey: «hex40»",
        "REDIS_AUTH=«hex32»",
    ],
)
def test_a_key_is_found_in_rarer_syntaxes(text):
    """These are not among the examples that the manual counts."""
    assert find_secrets(fill(text, 0))


@pytest.mark.parametrize(
    ("file", "text"),
    [
        ("ios/Podfile.lock", "SPEC CHECKSUMS:\n  FirebaseAuth: «hex40»"),
        ("Shop.sln", 'Project("{A}") = "Auth", "Auth", "{«HEX8»-«HEX4»-«HEX4»-«HEX4»-«HEX12»}"'),
        ("a.yaml", "image: registry.shop.internal/shop/token-service:«hex40»"),
        ("a.yaml", "image: auth-service:«hex40»"),
        ("a.yaml", "auth.audience: «hex8»-«hex4»-«hex4»-«hex4»-«hex12»"),
        ("a.yaml", "api:\n  site: datadoghq.eu\n  key: ${env:DD_API_KEY}"),
        ("a.json", '{"src/token.ts": "«hex64»", "publicKeyHex": "«hex64»", "translationKey": "«hex32»"}'),
        ("a.go", 's3ForcePathStyleKey = "s3ForcePathStyle"'),
        (".secrets.baseline", '{"hashed_secret": "«hex40»"}'),
        ("a.tf", 's3_key = "lambda/«hex64».zip"\nssh_key = "AAAAC3NzaC1lZDI1NTE5AAAA«base43»"'),
    ],
)
def test_an_ordinary_digest_or_id_is_no_secret(file, text, shop):
    """Each stands beside a word such as `auth`, `token` or `key`."""
    assert shop.write({file: fill(text, 0)}, source=".").problems("tracked-secrets") == []


def test_a_hexadecimal_key_is_found_however_its_digits_fall():
    """In about one of Datadog's keys in ten, letters and digits alternate no more than in a name."""
    assert all(find_secrets(fill("DD_API_KEY=«hex32»", seed)) for seed in range(300))


def test_a_key_below_its_name_is_reported_at_its_own_line():
    """An entry of `accepted` with a line names the value."""
    text = fill("- name: DD_API_KEY\n  value: «hex32»\n- value: «hex40»\n  name: DD_APP_KEY", 0)
    assert [line for line, _ in find_secrets(text)] == [2, 3]


def test_a_secret_across_two_pieces_of_a_large_file_is_found_once(shop, monkeypatch):
    """White box: the pieces are made small."""
    monkeypatch.setattr(source, "MAX_FILE_BYTES", 5000)
    shop.write({"dump.sql": "--------\n" * 1010 + f"ghp_{MIXED[:36]}\n" + "-\n" * 6000}, source=".")
    assert shop.problems("tracked-secrets") == ["dump.sql:1011: a GitHub token"]


def test_only_tracked_files_count_and_all_must_be_there(shop):
    """An incomplete checkout would pass for what it lacks."""
    commit = shop.write({"a.py": "a", "b.py": "b"}, source=".").commit()
    result = shop.write({".env": f"ghp_{MIXED[:36]}"}).run("tracked-secrets")
    assert (result.problems, result.facts) == ([], {"commit": commit})
    (shop.root / "b.py").unlink()
    with pytest.raises(SightlineError, match="incomplete checkout"):
        shop.run("tracked-secrets")


@pytest.mark.parametrize(
    ("lines", "unowned"),
    [
        ("* @a # all", []),
        ("*.py @a", ["docs/a.md", "docs/more/b.md"]),
        ("*.py @a\ndocs/* user-1@example.test", ["docs/more/b.md"]),
        ("/app.py @a\n/docs/ @a", ["lib/app.py"]),
        ("* @a\n**/more", ["docs/more/b.md"]),
        ("*.md @a\n*.py nobody", ["app.py", "lib/app.py"]),
        ("[All] @a\n*\n[Documents]\ndocs/", []),
        ("*.md @a\n*a*p*.py @a", []),
    ],
)
def test_the_last_matching_line_of_codeowners_counts(lines, unowned, shop):
    """A line without owners takes them away, and an invalid one is skipped."""
    files = dict.fromkeys(["app.py", "docs/a.md", "docs/more/b.md", "lib/app.py"], "")
    shop.write(files | {"CODEOWNERS": f"CODEOWNERS @a\n{lines}"}, source=".")
    problems = [problem for problem in shop.problems("code-owners") if not problem.startswith("CODEOWNERS:3: ")]
    assert problems == [f"{each}: has no owner" for each in unowned]


@pytest.mark.parametrize(
    ("text", "lines"),
    [
        (f"FROM --platform=$P a{DIGEST} AS Build\nFROM build\nCOPY --from=0 a b\nFROM scratch", []),
        (f"ARG BASE=a:1{DIGEST}\nfrom ${{BASE}}", []),
        (f"FROM a{DIGEST} AS go-amd64\nFROM go-$TARGETARCH", []),
        (f"FROM a{DIGEST}\nRUN python <<'END'\nfrom os import path\nEND\nFROM b", [5]),
        (f"FROM a{DIGEST} AS a\nARG B\nFROM $B", [3]),
        ("# note\nFROM \\\n  node AS node", [2]),
        (f"FROM a{DIGEST}\nCOPY --from=tool:1 /a /a\nRUN --mount=type=bind,from=b,target=/b true", [2, 3]),
    ],
)
def test_images_are_distinguished_from_stages(text, lines, shop):
    """Arguments have their defaults."""
    shop.write({"api.Dockerfile": text}, source=".")
    assert [int(each.split(":")[1]) for each in shop.problems("base-images")] == lines


def test_a_dockerfile_that_git_does_not_track_is_explained(shop):
    """Outside a repository, git is not the reason."""
    shop.write({"a.py": ""}, source=".")
    with pytest.raises(NotConfiguredError, match="the source code has no Dockerfile"):
        shop.run("base-images")
    shop.commit()
    shop.write({"Dockerfile": "FROM a"})
    with pytest.raises(NotConfiguredError, match="git tracks no Dockerfile"):
        shop.run("base-images")


def write_workflow(shop, *steps, on="push", jobs=None, **fields):
    jobs = jobs or {"build": {"steps": list(steps)}}
    return shop.write({".github/workflows/a.yml": {"on": on, "jobs": jobs, **fields}}, source=".")


@pytest.mark.parametrize(
    ("expression", "unsafe"),
    [
        ("github.event.issue.title", True),
        ("GITHUB.HEAD_REF || github.ref_name", True),
        ("github['event']['comment']['body']", True),
        ("github.event.commits[0].author.name", True),
        ("format('{0}', github.event.pull_request.head.ref)", True),
        ("toJSON(github.event)", True),
        ("env.BRANCH", True),
        ("env.SHA", False),
        ("github.event.pull_request.number", False),
        ("github.event.pull_request.base.ref", False),
        ("contains(github.event.issue.title, 'bug')", False),
        ("github.head_ref == 'main' && 'a' || 'b'", False),
    ],
)
def test_only_text_of_outsiders_that_reaches_a_script_is_unsafe(expression, unsafe, shop):
    """Both shell scripts and those of github-script count."""
    script = f"echo ${{{{ {expression} }}}}"
    variables = {"BRANCH": "${{ github.head_ref }}", "SHA": "${{ github.sha }}"}
    for step in ({"run": script}, {"uses": "actions/github-script@v8", "with": {"script": script}}):
        assert len(write_workflow(shop, step, env=variables).problems("workflow-injection")) == unsafe


def test_proposed_code_may_be_checked_out_only_without_secrets(shop):
    """The event decides."""
    step = {"uses": "actions/checkout@v5", "with": {"ref": "${{ github.event.pull_request.head.sha }}"}}
    assert write_workflow(shop, step, on=["pull_request"]).problems("workflow-injection") == []
    assert len(write_workflow(shop, step, on={"pull_request_target": None}).problems("workflow-injection")) == 1


@pytest.mark.parametrize(
    ("fields", "own", "count"),
    [
        ({}, None, 2),
        ({}, {}, 1),
        ({"on": "workflow_call"}, {}, 0),
        ({"permissions": {}}, None, 0),
        ({"permissions": "read-all"}, "write-all", 1),
        ({"permissions": {"contents": "write"}}, None, 1),
        ({"permissions": {"contents": "write"}}, {"contents": "read"}, 0),
    ],
)
def test_each_job_has_stated_permissions(fields, own, count, shop):
    """Write access at the top is for one job only."""
    jobs = {"a": {"steps": []}, "b": {"permissions": own}}
    assert len(write_workflow(shop, jobs=jobs, **fields).problems("workflow-permissions")) == count


def test_all_that_a_workflow_runs_must_be_pinned(shop):
    """An invalid workflow is a problem, and hides no other."""
    steps = [{"uses": each} for each in ("./local", f"docker://a{DIGEST}", f"a/b@{'c' * 40}", "a/short@abc1234")]
    write_workflow(shop, jobs={"a": {"steps": steps, "container": "node:22"}, "b": {"uses": "a/b/c.yml@main"}})
    shop.write({"local/action.yml": "runs: {steps: [{uses: a/inner@v1}]}", ".github/workflows/b.yml": "a: ["})
    found = [each.split()[1] for each in shop.problems("pinned-actions")]
    assert found == ["invalid", "a/short@abc1234", "node:22", "a/b/c.yml@main", "a/inner@v1"]


@pytest.mark.skipif(sys.platform != "linux", reason="the report's commands need GNU sha256sum")
def test_an_auditor_can_compute_the_inputs_again(shop):
    """With the commands of the report. Committed evidence is not source code, and may be missing."""
    commit = shop.write({"a.py": "a", "b/é c.py": "b", "evidence/000001/run.dsse.json": "{}"}, source=".").commit()

    def compute(command):
        return subprocess.check_output(["sh", "-c", command], cwd=shop.root, text=True).split()[0]

    clean, changed = shop.open(), shop.open()
    assert shop.checks["tracked-secrets"].run(clean).summary.startswith("2 text files")
    assert clean.inputs == {f". (git commit {commit})": compute(f"git cat-file commit {commit} | sha256sum")}
    shutil.rmtree(shop.root / "evidence")
    shop.write({"a.py": "changed"})
    assert shop.checks["tracked-secrets"].run(changed).facts["uncommitted"] == ["a.py"]
    shutil.rmtree(shop.root / ".git")
    assert changed.inputs == clean.inputs | {". (files)": compute(HASH_FILES)}


def test_the_containers_of_services_must_be_pinned(shop):
    """They run beside the job, in its network."""
    services = {"db": {"image": "postgres:17"}, "cache": "redis:8", "queue": {"image": f"nats{DIGEST}"}}
    write_workflow(shop, jobs={"a": {"steps": [], "services": services}})
    assert [each.split()[1] for each in shop.problems("pinned-actions")] == ["postgres:17", "redis:8"]


@pytest.mark.parametrize(
    ("script", "unsafe"),
    [
        ("git checkout ${{ github.event.pull_request.head.sha }}", True),
        ("git fetch origin pull/${{ github.event.number }}/head:proposed\ngit switch proposed", True),
        ("gh pr checkout 1", True),
        ("git fetch origin pull/1/head\ngit diff --stat FETCH_HEAD", False),
        ("git checkout main\necho ${{ github.event.pull_request.head.sha }}", False),
    ],
)
def test_a_script_can_check_out_proposed_code(script, unsafe, shop):
    """With git as well as with GitHub's program."""
    assert len(write_workflow(shop, {"run": script}, on="pull_request_target").problems("workflow-injection")) == unsafe


def test_keys_of_tests_are_grouped_with_entries_that_accept_nothing_else(shop):
    """A provider's token is not made by a test, wherever it is."""
    names = ["tests/keys/a.pem", "tests/keys/b.pem", "pkg/a_test.go", 'testdata/"é".key', "latest/prod.key"]
    shop.write(dict.fromkeys(names, f"{KEY}\n{MIXED[:64]}") | {"testdata/.env": f"ghp_{MIXED[:36]}"}, source=".")
    real, problems = (
        ["latest/prod.key:1: a private key", "testdata/.env:1: a GitHub token"],
        shop.problems("tracked-secrets"),
    )
    entries = [yaml.safe_load(problem.partition("accepted`: ")[2]) for problem in problems[2:]]
    assert [entry["where"] for entry in entries] == ["pkg/a_test.go", 'testdata/"é".key', "tests/keys/*"]
    result = shop.write({}, accepted=[entry | {"expires": str(entry["expires"])} for entry in entries]).run(
        "tracked-secrets"
    )
    assert (problems[:2], result.problems, len(result.exceptions)) == (real, real, 4)


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("@a/b", "has an owner but no pattern; write `* @a/b`"),
        ("@a @b", "has an owner but"),
        ("* a/b", "`a/b` is no owner"),
    ],
)
def test_an_invalid_line_of_codeowners_is_named(line, why, shop):
    """It fails nothing if other lines give every file an owner."""
    assert (
        shop.write({"CODEOWNERS": f"# all\n{line}"}, source=".")
        .problems("code-owners")[0]
        .startswith(f"CODEOWNERS:2: {why}")
    )
    result = shop.write({"CODEOWNERS": f"* @c\n{line}"}).run("code-owners")
    assert (result.problems, result.summary.endswith("1 invalid line skipped")) == ([], True)


@pytest.mark.parametrize(
    ("name", "files"),
    [
        ("base-images", {"Dockerfile": "FROM scratch"}),
        ("pinned-actions", {".gitlab-ci.yml": "a: {script: [make]}"}),
        ("workflow-injection", {".github/workflows/a.yml": "jobs: {a: {uses: a/b/c.yml@main}}"}),
        ("workflow-permissions", {".github/workflows/a.yml": "on: workflow_call\njobs: {a: {steps: []}}"}),
        ("dependency-updates", {"renovate.json5": "// off\n{enabled:false,}"}),
        (
            "dependency-updates",
            {".github/dependabot.yml": "updates: [{package-ecosystem: uv, open-pull-requests-limit: 0}]"},
        ),
        ("security-policy", {"docs/security.md": "How TLS is set up: https://example.test"}),
    ],
)
def test_nothing_to_examine_is_no_pass(name, files, shop):
    """It is no failure either."""
    with pytest.raises(NotConfiguredError):
        shop.write(files, source=".").run(name)


@pytest.mark.parametrize(
    ("name", "file", "text", "summary"),
    [
        ("dependency-updates", ".gitlab/renovate.json5", "{enabledManagers: ['npm']} // a", "Renovate for npm in "),
        (
            "dependency-updates",
            ".github/dependabot.yaml",
            "updates: [{package-ecosystem: uv}]",
            "Dependabot for uv in ",
        ),
        ("security-policy", ".github/SECURITY.md", "Write to security@example.test.", ""),
    ],
)
def test_files_for_updates_and_reports_are_read_and_not_only_found(name, file, text, summary, shop):
    """A placeholder fails."""
    result = shop.write({file: text}, source=".").run(name)
    assert (result.summary, result.problems) == (summary + file, [])
    assert shop.write({file: "To do"}).problems(name)[0].startswith(f"{file}: ")
