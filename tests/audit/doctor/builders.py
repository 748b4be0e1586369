"""What the tables of `doctor` share."""

import re

NOW = 1_800_000_000  # 2027-01-15 08:00 UTC
QUERY = "GET /api/v1/query"


def assert_verdicts(verdicts, expected):
    """Assert that each verdict has the `STATE: WORDS` at its position, in `MESSAGE; HELP; WHERE`."""
    lines = [(verdict.state, f"{verdict.message}; {verdict.help}; {verdict.where}") for verdict in verdicts]
    assert [state for state, _ in lines] == [text.partition(": ")[0] for text in expected], lines
    for (_, line), text in zip(lines, expected, strict=True):
        assert text.partition(": ")[2] in line


def entries(*attributes):
    """Return a list of Datadog's API v2."""
    return {"data": [{"id": f"id{number}", "attributes": given} for number, given in enumerate(attributes)]}


def answer_queries(find):
    """Return an answer to metric queries; `find` returns the points of a query by the tag of each group."""

    def answer(parameters, _body):
        queries = re.split(r",(?=(?:sum|avg):)", parameters["query"])
        if "refused" in parameters["query"]:
            return 400
        series = [
            {"query_index": index, "tag_set": tag.split(), "pointlist": [[1000 * at, value] for at, value in points]}
            for index, query in enumerate(queries)
            for tag, points in find(query).items()
        ]
        return {"series": series}

    return answer
