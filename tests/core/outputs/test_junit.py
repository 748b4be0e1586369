"""The JUnit writer."""

from xml.etree import ElementTree as ET

from sightline_core.outputs.junit import JunitCase, JunitProblem, dump_junit


def parse(**suites):
    return ET.fromstring(dump_junit("all", suites.items()))  # noqa: S314 - our own output


def test_totals_count_only_failures_and_errors():
    elements = ("failure", "failure", "error", "skipped", "flakyFailure")
    cases = [JunitCase("c", "n", JunitProblem(element, "t", "m")) for element in elements]
    root = parse(bad=cases, good=[JunitCase("c", "n")])
    totals = [[node.get(key) for key in ("name", "tests", "failures", "errors")] for node in (root, *root)]
    assert totals == [["all", "6", "2", "1"], ["bad", "5", "2", "1"], ["good", "1", "0", "0"]]


def test_text_is_kept_except_for_characters_that_xml_lacks():
    valid = "<a> & \"b\" 'c'\r\n\t]]>"
    text = valid + "\x00\ud800\uffff"
    ((case,),) = parse(suite=[JunitCase(text, text, JunitProblem("failure", text, text, text), text)])
    failure, output = case
    assert {*case.attrib.values(), *failure.attrib.values(), failure.text, output.text} == {valid + "\ufffd" * 3}
