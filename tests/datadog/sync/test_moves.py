"""Which objects the entries of `moved` and `removed` name, and which moves cannot be followed."""

from sightline_datadog.sync.moves import (
    apply_moves,
    find_collisions,
    find_dead_ends,
    find_reused_names,
    find_stranded,
    follow_key,
    follow_service,
    is_removed,
)
from tests.datadog.sync.builders import address, assert_findings, declared, moved, remote
from tests.support.tables import table


@table(
    ("name", "tags", "moves", "keys"),
    {
        "an object": ("monitor a", [], ["monitor a b"], "b"),
        "not a longer key": ("monitor a-b", [], ["monitor a b"], ""),
        "not another kind": ("dashboard a", [], ["monitor a b"], ""),
        "not by the start of another kind": ("dashboard a-b", [], ["monitor a b"], ""),
        "not by a project": ("monitor a", [], ["project a b"], ""),
        "an SLO": ("slo pay", [], ["slo pay bill"], "bill"),
        "not a longer SLO": ("slo pay-api", [], ["slo pay bill"], ""),
        "the SLO's monitors": ("monitor pay-fast", ["slo:pay"], ["slo pay bill"], "bill-fast"),
        "not a monitor of the SLO's key": ("monitor pay", [], ["slo pay bill"], ""),
        "not without a hyphen": ("monitor payroll-fast", [], ["slo pay bill"], ""),
        "not the monitors of a longer SLO": ("monitor pay-api-fast", ["slo:pay-api"], ["slo pay bill"], ""),
        "a service's SLO": ("slo pay-api-up", ["service:pay"], ["service pay bill"], "bill-api-up"),
        "a service's dashboard": ("dashboard pay", [], ["service pay bill"], "bill"),
        "not a longer service": ("slo pay-api-up", ["service:pay", "service:pay-api"], ["service pay bill"], ""),
        "nor in APM's spelling": ("slo pay_api-up", ["service:Pay_API"], ["service pay bill"], ""),
        "nor its folded key": ("slo pay-api-up", ["service:Pay_API"], ["service pay bill"], ""),
        "a longer tag that is not in the key": (
            "slo pay-apis-up",
            ["service:pay-api"],
            ["service pay bill"],
            "bill-apis-up",
        ),
        "the SLO's tag is no service": ("monitor pay-up-fast", ["slo:pay-up"], ["service pay bill"], "bill-up-fast"),
        "a chain": ("slo a", [], ["slo b c", "slo a b"], "b c"),
        "there and back": ("slo a", [], ["slo a b", "slo b a"], "b"),
        "two ways": ("slo a-x", [], ["slo a-x b-x", "service a b"], "b-x"),
        "a move counts once": ("slo pay-up", [], ["service pay pay-v2"], "pay-v2-up"),
    },
)
def test_a_move_gives_new_keys(name, tags, moves, keys):
    kind, key = address(name)
    assert list(follow_key(kind, key, moved(*moves), tags)) == [key, *keys.split()]


@table(
    ("moves", "names"),
    {
        "any spelling": (["service Pay.API bill"], "bill"),
        "not a shorter name, nor an SLO": (["service pay bill", "slo pay-api bill"], ""),
        "a chain that returns": (["service b c", "service pay-api b", "service c b"], "b c"),
    },
)
def test_a_service_is_followed(moves, names):
    assert follow_service("pay_api", moved(*moves)) == ["pay_api", *names.split()]


@table(
    ("moves", "documents", "may_delete", "mark"),
    {
        "no move": ([], {"shop": ["slo a"]}, True, "shop a"),
        "a new key": (["slo a b"], {"shop": ["slo b"]}, False, "shop b"),
        "the nearest declared key": (["slo a b", "slo b c", "slo c d"], {"shop": ["slo d", "slo c"]}, False, "shop c"),
        "an undeclared key": (["slo a b"], {"shop": ["monitor b"]}, True, "shop a"),
        "a new project": (["project shop new"], {"new": ["slo a"]}, False, "new a"),
        "both": (["project shop new", "slo a b"], {"shop": [], "new": ["slo b"]}, False, "new b"),
        "still declared at home": (["project shop new"], {"new": ["slo a"], "shop": ["slo a"]}, True, "shop a"),
        "undeclared, and ours": (["project shop new"], {"new": []}, True, "new a"),
        "undeclared, and its project is in use": (["project shop new"], {"new": [], "shop": []}, True, "shop a"),
        "undeclared, and perhaps another's": (["project shop new"], {"new": []}, False, "shop a"),
        "a project that is not in use": (["slo a b"], {"other": ["slo b"]}, True, "shop a"),
    },
)
def test_an_object_gets_the_mark_of_its_document(moves, documents, may_delete, mark):
    before, unmanaged = remote("slo a", repository="us/shop"), remote("slo", "2")
    addresses = {project: set(map(address, names)) for project, names in documents.items()}
    after, same = apply_moves([before, unmanaged], moved(*moves), addresses, lambda _existing: may_delete)
    assert (f"{after.mark.project} {after.mark.key}", after.mark.repository) == (mark, "us/shop")
    assert (after.former, same) == (None if mark == "shop a" else before.mark, unmanaged)


def test_the_objects_of_a_longer_service_stay():
    objects = [remote("slo pay-api-up", tags=["service:pay-api"])]
    documents = {"shop": {address("slo bill-api-up")}}
    assert apply_moves(objects, moved("service pay bill"), documents, bool) == objects


@table(
    ("entry", "removed"),
    {
        "itself": ("monitor.pay-api-up-fast", True),
        "a pattern": ("monitor.pay-*", True),
        "its SLO": ("slo.pay-api-up", True),
        "its service": ("service.pay-api", True),
        "its service in APM": ("service.Pay_API", True),
        "its SLO's new name": ("slo.bill", True),
        "the start of its key": ("monitor.pay-api", False),
        "a pattern of another kind": ("dashboard.*", False),
        "a shorter SLO": ("slo.pay-api", False),
        "a shorter service": ("service.pay", False),
    },
)
def test_removed_names_an_object(entry, removed):
    tags, moves = ["service:pay-api", "slo:pay-api-up"], moved("slo pay-api-up bill")
    assert is_removed(remote("monitor pay-api-up-fast", tags=tags), ["slo.x", entry], moves) is removed
    assert not is_removed(remote("monitor", tags=tags), [entry], moves)


@table(
    ("moves", "documents", "findings"),
    {
        "misspelt": (
            ["slo pay-up up"],
            ["slo upp", "monitor up"],
            ["error DDP012: slo pay-up would be deleted, because `slo.up`"],
        ),
        "arrives": (["slo pay-up up"], ["slo up"], []),
        "arrives later": (["slo pay-up b", "slo b up"], ["slo up"], []),
        "deletes nothing": (["slo cart up"], [], []),
        "a service arrives": (["service pay Bill_API"], ["slo x", "slo bill-api-up"], []),
        "a service arrives as a key": (["service pay b", "service b bill"], ["dashboard bill"], []),
        "a longer service": (["service pay bill"], ["slo billing-up"], ["`service.bill` is not declared"]),
        "a project": (["project pay-up new"], [], []),
    },
)
def test_a_move_must_arrive(moves, documents, findings):
    deleted = [remote("slo pay-up"), remote("slo", "2")]
    assert_findings(find_dead_ends(deleted, moved(*moves), set(map(address, documents))), findings)


@table(
    ("move", "name", "tag", "reused"),
    {
        "the same key": ("slo a b", "slo a", "", True),
        "the new key": ("slo a b", "slo b", "", False),
        "another kind": ("slo a b", "monitor a", "", False),
        "the service's SLO": ("service pay bill", "slo pay-up", "service:Pay", True),
        "a monitor": ("service pay bill", "monitor pay-up", "service:pay", False),
        "an SLO of another service": ("service pay bill", "slo pay-up", "service:cart", False),
        "only the tag stays": ("service pay bill", "slo cart-up", "service:pay", False),
        "a new name that starts with the old": ("service pay pay-v2", "slo pay-v2-up", "service:pay", False),
    },
)
def test_an_old_name_cannot_be_declared(move, name, tag, reused):
    findings = find_reused_names(moved(move), [declared("slo other"), declared(name, tags=[tag])])
    assert_findings(findings, ["error DDP012"] * reused)


@table(
    ("objects", "moves", "findings"),
    {
        "a free key": ([remote("slo b", was="a"), remote("slo c", "2")], [], []),
        "two SLOs": (
            [remote("slo b", was="a"), remote("slo b", "2")],
            [],
            ["error DDP012: slo a (ID 1) cannot move to b, which is ID 2"],
        ),
        "two move to one": ([remote("slo c", was="a"), remote("slo c", "2", was="b")], [], ["slo a", "slo b"]),
        "a named monitor": ([remote("monitor b", was="a"), remote("monitor b", "2")], ["monitor a b"], ["monitor a"]),
        "an SLO's monitor": ([remote("monitor b-x", was="a-x"), remote("monitor b-x", "2")], ["slo a b"], []),
        "a replacement": ([remote("slo b", was="a", type="metric"), remote("slo b", "2", type="monitor")], [], []),
        "duplicates": ([remote("slo b", was="a"), remote("slo b", "2", was="a")], [], []),
    },
)
def test_a_move_cannot_take_the_key_of_another_object(objects, moves, findings):
    assert_findings(find_collisions(objects, moved(*moves)), findings)


@table(
    ("recorded", "ours", "findings"),
    {
        "not recorded": ("", "us/shop", ["warning DDP012: 1 object left alone in `old`, such as slo a"]),
        "ours is unknown": ("them/shop", "", ["1 object left alone"]),
        "known to be another's": ("them/shop", "us/shop", []),
    },
)
def test_objects_under_an_old_project_name_are_named(recorded, ours, findings):
    objects = [remote("slo a", project="old", repository=recorded), remote("slo b"), remote("slo")]
    assert_findings(find_stranded(objects, {"old"}, ours), findings)
