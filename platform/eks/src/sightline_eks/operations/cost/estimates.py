"""Puts prices to what an environment uses, and compares the sum with its budget."""

import datetime as dt
from collections import defaultdict
from dataclasses import dataclass

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_eks.model.versions import Versions
from sightline_eks.operations.cost.prices import PRICES, Prices
from sightline_eks.operations.cost.usage import Usage, count_usage, to_number
from sightline_eks.operations.rendered_files import Rendering

OVER_BUDGET = Code(
    "EKS060",
    "estimate above the budget",
    "What the environment pays each month before any traffic is more than `budget.monthly_usd`.",
    fix="Raise the budget, or use less: `sightline eks cost` lists each line.",
)
UNKNOWN_PRICE = Code(
    "EKS061",
    "unknown price",
    "The table of prices lacks the region, an instance type or a resource, so the estimate is only a lower bound.",
    fix="Add the price to `prices.yaml` beside the specs.",
)
NOT_INCLUDED = (
    "traffic: through NAT gateways and endpoints, between zones and VPCs, and to the internet",
    "the NAT gateways, endpoints and attachments of an existing VPC; traffic through transit gateways",
    "capacity units of load balancers; requests to KMS, S3, SQS and Route 53; rotated versions of keys",
    "CloudWatch Logs (control plane, flow logs), objects in S3, EBS snapshots, and stacks of replicas",
    "with `secops`: Firehose, and the events of a trail that is not the account's first",
    "what your own applications create, Datadog, tax, and discounts such as Spot and Savings Plans",
)


@dataclass(frozen=True, slots=True)
class Line:
    """A line of an estimate; `price` is its name in the table, and `usd` its monthly cost, or None if unknown."""

    item: str
    quantity: float
    price: str
    usd: float | None


@dataclass(frozen=True, slots=True)
class Estimate:
    """The monthly cost of an environment, the largest line first."""

    name: str
    region: str
    budget: float
    lines: tuple[Line, ...]
    covered: bool
    span: Span | None

    @property
    def total(self) -> float:
        """The sum of all lines that have a price."""
        return round(sum(line.usd or 0 for line in self.lines), 2)

    @property
    def unknown(self) -> list[str]:
        """The names of the missing prices."""
        return sorted({line.price for line in self.lines if line.usd is None})

    @property
    def findings(self) -> list[Diagnostic]:
        """An error if the total is above the budget, and a warning if a price is unknown."""
        findings = []
        if self.total > self.budget:
            message = f"`{self.name}` costs {self.total:,.2f} USD a month, and its budget is {self.budget:,.0f}"
            fix = f"raise `budget.monthly_usd`, or use less; the largest line is: {self.lines[0].item}"
            findings.append(Diagnostic.error(OVER_BUDGET, message, self.span, fix))
        if self.unknown:
            names = ", ".join(self.unknown)
            lack = f"no price of {names} in {self.region}" if self.covered else f"no prices for {self.region}"
            message = f"the cost of `{self.name}` is unknown: the table has {lack}"
            fix = f"add {names} to {PRICES} beside the specs; `sightline eks cost --help` has an example"
            findings.append(Diagnostic.warning(UNKNOWN_PRICE, message, fix=fix))
        return findings


def estimate(
    rendering: Rendering, prices: Prices, versions: Versions, today: dt.date, budget_at: Span | None = None
) -> Estimate:
    """Return the estimate for rendered files, without starting the CDK. `budget_at` is the place for the finding.

    Raises:
        SightlineError: The template or `environment.json` is missing or invalid.
    """
    summary, usages = rendering.summary, list(count_usage(rendering))
    region, minor = str(summary.get("region")), versions.kubernetes.get(str(summary.get("kubernetes")))
    if minor and today > minor.standard_support:
        usages.append(Usage(f"extended support of {summary['kubernetes']}", "extended_support"))
    quantities: dict[tuple[str, str, int], float] = defaultdict(float)
    for usage in usages:
        quantities[usage.item, usage.price, usage.periods] += usage.quantity
    lines = []
    for (item, name, periods), quantity in quantities.items():
        price = prices.find(region, name)
        if quantity:
            lines.append(Line(item, quantity, name, None if price is None else round(quantity * periods * price, 2)))
    lines.sort(key=lambda line: -(line.usd or 0))
    budget = to_number(summary.get("budget_usd"))
    return Estimate(rendering.name, region, budget, tuple(lines), prices.covers(region), budget_at)
