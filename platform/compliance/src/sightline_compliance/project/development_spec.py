"""The fields of `compliance.yaml` that say where source code, builds and releases are."""

from collections.abc import Mapping
from dataclasses import field
from datetime import date
from typing import Annotated, Literal

from sightline_compliance.project.time_values import AS_AGE, AS_DAY, DAY
from sightline_core.spec import Doc, Pattern, Range, spec_class

Age = Annotated[int, AS_AGE]
Text = Annotated[str, Pattern(r"[^\x00\n]*[^\x00\s][^\x00\n]*", help="write one line of text")]
Texts = tuple[Text, ...]
Patterns = Annotated[Texts, Range(least=1)]


@spec_class
class GitHub:
    """A repository on GitHub, which is read with GITHUB_TOKEN at GITHUB_API_URL."""

    repository: Annotated[str, Pattern(r"[\w-]+/(?!\.\.?$)[\w.-]+", help="write OWNER/NAME")]
    responses: Annotated[Text, Doc("A file of `sightline compliance github`, which is read instead.")] = ""
    branch: Annotated[Text, Doc("The branch that is released; by default the default branch.")] = ""
    approvals: Annotated[int, Range(least=1), Doc("How many people must approve a change.")] = 1
    period: Annotated[Age, Doc("Changes of this period are examined, or else the latest one.")] = 30 * DAY
    security_checks: Annotated[
        Texts,
        Doc(
            "The status checks that must pass before each merge. For proof, one must be named after a scanner of "
            "`analysis.tools`."
        ),
    ] = ()
    max_admins: Annotated[int, Range(least=1), Doc("How many administrators there may be.")] = 3
    environments: Annotated[Texts, Doc("The deployment environments that lead to production.")] = ()
    alerts: Annotated[
        tuple[Literal["dependabot", "code-scanning", "secret-scanning"], ...], Doc("GitHub's scanners that are in use.")
    ] = ()


@spec_class
class Releases:
    """The current release, and earlier ones."""

    policy: Annotated[Text, Doc("The signing policy.")] = "signing.yaml"
    files: Annotated[Texts, Doc("The released files, with their bundles beside them.")] = ()
    images: Annotated[Texts, Doc("The released images, as REGISTRY/REPOSITORY@DIGEST or with a tag.")] = ()
    min_level: Annotated[Literal[2, 3], Doc("The required SLSA Build level.")] = 2
    archive: Annotated[
        Texts,
        Doc("Folders of `sightline sign release`. The policy's `max_age` and `min_version` do not apply to them."),
    ] = ()
    rebuild: Annotated[Text, Doc("A folder with a second build of `files`, under the same names.")] = ""
    offline: Annotated[bool, Doc("Do without Sigstore's TUF repository.")] = False


@spec_class
class Dependencies:
    """Third-party components."""

    sboms: Annotated[Texts, Doc("SBOMs in the JSON of CycloneDX or SPDX 2.")] = ()
    shipped: Annotated[Texts, Doc("Lock files whose packages must all be in the SBOMs. Default: all in `source`.")] = ()
    licences: Annotated[
        Texts,
        Doc(
            "The allowed licences, as SPDX identifiers or as the SBOMs name them. `MIT OR GPL-3.0` passes if MIT is "
            "allowed. A component without a licence fails."
        ),
    ] = ()
    pypi: Annotated[
        Text,
        Doc(
            "The URL of a simple index that gives `upload-time` (PEP 700) without a login, or a folder with a "
            "NAME.json for each package."
        ),
    ] = ""
    npm: Annotated[Text, Doc("The URL of an npm registry without a login, or a folder of NAME.json files.")] = ""
    max_lag: Annotated[Age, Doc("A package is outdated this long after a newer version was released.")] = 365 * DAY
    max_outdated: Annotated[
        float,
        Range(least=0),
        Doc("The percentage of packages that may be outdated, yanked, deprecated or unknown to the index."),
    ] = 10


@spec_class
class Deadlines:
    """The time allowed for assessing a vulnerability, and for fixing one of each severity."""

    triage: Annotated[Age, Doc("The time to assess a critical or high vulnerability in `vex`.")] = 7 * DAY
    critical: Age = 15 * DAY
    high: Annotated[Age, Doc("Also for an unknown severity.")] = 30 * DAY
    medium: Age = 90 * DAY
    low: Age = 365 * DAY

    def find(self, severity: str) -> int:
        """Return the seconds for a severity. An unknown one counts as high."""
        known = {"critical": self.critical, "medium": self.medium, "low": self.low, "negligible": self.low}
        return known.get(severity, self.high)


@spec_class
class Vulnerabilities:
    """Known vulnerabilities."""

    scans: Annotated[
        Mapping[str, Text],
        Doc("By product, as VEX names it: its old and new JSON of `sightline sbom scan`, grype, trivy or pip-audit."),
    ] = field(default_factory=dict)
    vex: Annotated[
        Texts,
        Doc(
            "OpenVEX documents. A statement names the package, or the product without a version. Any status but "
            "under_investigation is a decision."
        ),
    ] = ()
    deadlines: Deadlines = field(default_factory=Deadlines)


@spec_class
class Tests:
    """Results of tests. A pattern is compared with `CLASSNAME.NAME` of each test."""

    reports: Annotated[Texts, Doc("Reports in JUnit's XML.")] = ()
    coverage: Annotated[
        Texts,
        Doc("Reports of Cobertura, JaCoCo, LCOV or Go. They are added up, so merge those that cover the same files."),
    ] = ()
    min_coverage: Annotated[float, Range(above=0), Doc("The percentage of lines that tests must run.")] = 80
    security: Annotated[Texts, Doc("Patterns for tests of authentication, authorisation and validation.")] = ()
    abuse: Annotated[Texts, Doc("Patterns for tests that misuse features.")] = ()
    fuzz: Annotated[Texts, Doc("Patterns for tests with generated input.")] = ()
    regression: Annotated[Texts, Doc("Patterns for tests of fixed security defects.")] = ()
    stress: Annotated[Texts, Doc("Patterns for tests under overload.")] = ()
    requirements: Annotated[Mapping[str, Patterns], Doc("By security requirement: patterns for its tests.")] = field(
        default_factory=dict
    )
    threats: Annotated[Mapping[str, Patterns], Doc("By modelled threat: patterns for tests of its safeguard.")] = field(
        default_factory=dict
    )

    def list_groups(self) -> dict[tuple[str, ...], Texts]:
        """Return the patterns of each kind of test, requirement and threat, by the path of their field."""
        kinds = ("security", "abuse", "fuzz", "regression", "stress")
        named = {(kind, name): own for kind in ("requirements", "threats") for name, own in getattr(self, kind).items()}
        return dict([*(((kind,), getattr(self, kind)) for kind in kinds), *named.items()])


@spec_class
class Analysis:
    """Reports of security tools, in SARIF 2.1."""

    static: Annotated[Texts, Doc("Reports in SARIF 2.1 of tools that read the code.")] = ()
    dynamic: Annotated[Texts, Doc("Reports in SARIF 2.1 of tools that test the running application.")] = ()
    fail_on: Annotated[
        Literal["critical", "high", "medium", "low"],
        Doc("The least `security-severity` that fails. Without it, `error` is high and `warning` is medium."),
    ] = "high"
    tools: Annotated[
        Texts,
        Doc(
            "The static tools that count, also in code scanning. Default: Bandit, Brakeman, CodeQL, gosec, Opengrep, "
            "Ruff, Semgrep, Snyk Code and SpotBugs."
        ),
    ] = ()
    targets: Annotated[Texts, Doc("The hosts at which dynamic tools test the product.")] = ()


@spec_class
class Scorecard:
    """The results of OpenSSF Scorecard."""

    results: Annotated[Text, Doc("The output of `scorecard --format json`, or of its API.")] = ""
    min_score: Annotated[
        Literal[1, 2, 3, 4, 5, 6, 7, 8, 9, 10], Doc("The score with which one of its checks passes.")
    ] = 8


@spec_class
class Accepted:
    """Problems that do not fail a check. The evidence lists them with the reason."""

    check: Literal[
        "base-images",
        "branch-protection",
        "cloud-findings",
        "code-owners",
        "dependency-age",
        "dependency-licences",
        "dynamic-analysis",
        "locked-dependencies",
        "pinned-actions",
        "required-checks",
        "required-checks-passed",
        "reviews-given",
        "reviews-required",
        "sbom-complete",
        "scorecard",
        "static-analysis",
        "tracked-secrets",
        "vulnerability-deadlines",
        "workflow-injection",
        "workflow-permissions",
    ]
    where: Annotated[
        str,
        Pattern(r".*\w.*", why="it would accept everything", help="name a file, a package or a change"),
        Doc(
            "The start of the problem's message: a file (all its lines), FILE:LINE, pkg:npm/NAME, '#12', a "
            "vulnerability's ID, who can bypass a branch rule, a Scorecard check or RULE/RESOURCE. `*` is any text."
        ),
    ]
    reason: Annotated[str, Pattern(r"\s*\S[\s\S]*", why="it is empty", help="say why it is acceptable")]
    expires: Annotated[date | None, AS_DAY, Doc("The last day on which it counts. Without one, nothing is proven.")] = (
        None
    )
    owner: Annotated[Text, Doc("Who answers for the risk.")] = ""


@spec_class
class Development:
    """Where the evidence about development is. Names of files can have `*` and `**`."""

    source: Annotated[Text, Doc("The checkout of the source code.")] = ""
    max_age: Annotated[Age, Doc("Older reports and saved responses fail their checks.")] = 7 * DAY
    github: GitHub | None = None
    releases: Releases = field(default_factory=Releases)
    dependencies: Dependencies = field(default_factory=Dependencies)
    vulnerabilities: Vulnerabilities = field(default_factory=Vulnerabilities)
    tests: Tests = field(default_factory=Tests)
    analysis: Analysis = field(default_factory=Analysis)
    scorecard: Scorecard = field(default_factory=Scorecard)
    aliases: Annotated[Texts, Doc("Other names of the product in SBOMs and scans, such as that of its image.")] = ()
    accepted: tuple[Accepted, ...] = ()
