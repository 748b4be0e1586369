"""Prints queries, filters and searches: with the original spelling where it is known, and uniform white space."""

from sightline_core import durations
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.monitor import format_duration, parse_duration, window_seconds
from sightline_datadog.query.search import escape_search

MAX_WINDOW_IN_HOURS_S = 168 * 3600
_PRECEDENCE = {"+": 1, "-": 1, "*": 2, "/": 2}
_SIGN_PRECEDENCE = 3


def canonical(node: tree.Expression | alert_nodes.AnyMonitorQuery) -> str:
    """Print a query, a formula or a monitor's query; parsing the text gives an equal tree."""
    match node:
        case tree.MetricAlert():
            head = node.other or f"{node.aggregator}(last_{_window(node)})"
            return f"{head}:{_expression(node.expression, 0)} {_compared(node)}"
        case tree.BurnRate() | tree.ErrorBudget():
            head = "burn_rate" if isinstance(node, tree.BurnRate) else "error_budget"
            return f"{head}({node.quote}{node.slo_id}{node.quote}){_windows(node)} {_compared(node)}"
        case alert_nodes.SearchAlert() | alert_nodes.FormulaAlert():
            if isinstance(node, alert_nodes.SearchAlert):
                head, inner = node.source, escape_search(search_text(node.where), node.escapes)
            else:
                head, inner = "formula", _expression(node.expression, 0)
            return f"{head}({node.quote}{inner}{node.quote}){_calls(node.calls)} {_compared(node)}"
        case alert_nodes.ServiceCheck():
            return f"{node.quote}{node.check}{node.quote}{_calls(node.calls)}"
        case alert_nodes.Composite() | alert_nodes.Verbatim():
            return search_text(node.condition) if isinstance(node, alert_nodes.Composite) else node.text
        case _:
            return _expression(node, 0)


def _compared(
    node: tree.BurnRate | tree.ErrorBudget | tree.MetricAlert | alert_nodes.SearchAlert | alert_nodes.FormulaAlert,
) -> str:
    dynamic = node.written == "threshold" and node.threshold == 0
    return f"{node.comparator} {node.written if dynamic else format_number(node.threshold, node.written)}"


def _windows(node: tree.BurnRate | tree.ErrorBudget) -> str:
    usual = [("over", f'"{node.over}"')]
    if isinstance(node, tree.BurnRate):
        usual.append(("long_window", f'"{format_duration(node.long_window_s)}"'))
        usual.append(("short_window", f'"{format_duration(node.short_window_s)}"'))
    values = {name: text[1:-1] for name, text in usual}
    # A copy made with `replace` may have other windows than its original spelling says.
    kept = len(node.spelled) == len(usual) and all(
        text[1:-1] == values[name] if name == "over" else parse_duration(text[1:-1]) == parse_duration(values[name])
        for name, text in node.spelled
    )
    return "".join(f".{name}({text})" for name, text in (node.spelled if kept else usual))


def _window(node: tree.MetricAlert) -> str:
    if window_seconds(node.window) == node.window_s:
        return node.window
    # Datadog accepts at most 168 hours; longer windows must be in days, weeks or months.
    if node.window_s <= MAX_WINDOW_IN_HOURS_S:
        return format_duration(node.window_s)
    return durations.format_duration(node.window_s, ("mo", "w", "d", "h", "m"))


def format_number(value: float, written: str = "") -> str:
    """Return a number as it was written; if that is unknown, without a trailing `.0`."""
    if written and written != "-" and float(written) == value:
        return written
    return str(int(value)) if value == int(value) and abs(value) < 1e15 else repr(value)


def _expression(node: tree.Expression, precedence: int) -> str:
    match node:
        case tree.Number(value=value, written=written):
            text = format_number(value, written)
        case tree.Keyword(name=name, value=inner):
            return f"{name}={_expression(inner, 0)}"
        case tree.Text(value=value, quote=quote):
            return f"{quote}{value}{quote}"
        case tree.Listing(parts=parts):
            return ", ".join(_expression(part, 0) for part in parts)
        case tree.Variable(name=name):
            text = name
        case tree.MetricQuery():
            text = _metric_query(node)
        case tree.Function(name=name, arguments=arguments, calls=calls):
            text = f"{name}({', '.join(_expression(argument, 0) for argument in arguments)})" + _calls(calls)
        case tree.Arithmetic():
            text, own = _arithmetic(node)
            if own < precedence and not node.brackets:
                return f"({text})"
    return "(" * node.brackets + text + ")" * node.brackets


def _arithmetic(node: tree.Arithmetic) -> tuple[str, int]:
    match node.left:
        case tree.Number(value=-1.0, written="-", brackets=0) if node.operator == "*":
            return f"-{_expression(node.right, _SIGN_PRECEDENCE)}", _SIGN_PRECEDENCE
        case left:
            own = _PRECEDENCE[node.operator]
            # On the right, equal precedence needs brackets: a - (b - c) is not a - b - c.
            return f"{_expression(left, own)} {node.operator} {_expression(node.right, own + 1)}", own


def _metric_query(node: tree.MetricQuery) -> str:
    condition = node.condition
    kept = f"(v: v{condition.comparator}{format_number(condition.threshold, condition.written)})" if condition else ""
    head = "" if node.bare and node.aggregator == "avg" and not kept else f"{node.aggregator}{kept}:"
    by = f" by {{{','.join(node.by)}}}" if node.by else ""
    return f"{head}{node.metric}{{{_filter_text(node.where)}}}{by}{_calls(node.calls)}"


def _calls(calls: tuple[tree.Call, ...]) -> str:
    return "".join(f".{call.name}({', '.join(call.arguments)})" for call in calls)


def _filter_text(where: tree.All) -> str:
    """Return the text between the braces: `*` for an empty filter, unless the query was written with `{}`."""
    if not where.parts:
        return "" if where.words else "*"
    return _joined(where, ",", 0)


def search_text(node: tree.Filter) -> str:
    """Return a search or a condition as text."""
    return "" if isinstance(node, tree.All) and not node.parts else _filter(node, 0)


def _filter(node: tree.Filter, precedence: int) -> str:
    needed = 0
    match node:
        case tree.Term(text=term, negated=negated):
            text = f"{_sign(node.sign)}{term}" if negated else term
        case tree.Membership():
            text = _membership(node)
        case tree.Not(part=part):
            # NOT applies to one term; anything longer needs brackets.
            text = f"{_sign(node.sign)}{_filter(part, 3)}"
        case tree.Any():
            text, needed = _joined(node, "OR", 1), int(precedence > 0)
        case tree.All():
            text = _joined(node, "AND", 2)
            needed = int(precedence > (0 if node.words and node.words[0].startswith(",") else 1))
    count = max(node.brackets, needed)
    return "(" * count + text + ")" * count


def _sign(sign: str) -> str:
    return f"{sign} " if sign.isalpha() else sign


def _membership(node: tree.Membership) -> str:
    spelled = node.negated == (bool(node.sign) != (node.word[:1] in {"n", "N"}))
    sign, word = (node.sign, node.word or "IN") if spelled else ("", "NOT IN" if node.negated else "IN")
    words = node.words if len(node.words) == len(node.values) - 1 else (",",) * (len(node.values) - 1)
    values = "".join(
        value + ("," if after == "," else f" {after} " if after else "")
        for value, after in zip(node.values, (*words, ""), strict=True)
    )
    return f"{_sign(sign) if sign else ''}{node.key}{':' if word == ':' else f' {word} '}({values})"


def _joined(node: tree.All | tree.Any, usual: str, precedence: int) -> str:
    missing = len(node.parts) - 1
    words = node.words if len(node.words) in {missing, missing + 1} and node.words else (usual,) * missing
    inside = 0 if words and words[0].startswith(",") else precedence
    texts = [_filter(part, inside) for part in node.parts]
    between = [word if word.startswith(",") else f" {word} " if word else " " for word in words]
    return "".join(text + after for text, after in zip(texts, [*between, ""], strict=False))
