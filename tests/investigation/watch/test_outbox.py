"""Which receiver gets which message when, and what a crash would repeat."""

import threading
from functools import partial

import msgspec
import pytest

from sightline_datadog.intake import Answer, SendResult
from sightline_investigation.watch.model import QueuedMessage
from sightline_investigation.watch.outbox import Sender
from sightline_investigation.watch.receivers import Receiver
from tests.investigation.watch.builders import message
from tests.support.tables import table
from tests.support.waiting import DEADLINE_S

TAKEN, REFUSED, AWAY, UNKNOWN = (Answer(outcome, "no luck") for outcome in SendResult)
LONGEST_PAUSE_AT = 315  # after pauses of 5, 10, 20, 40, 80 and 160 seconds


def busy(wait_s):
    return Answer(SendResult.AWAY, "busy", 429, wait_s)


class Post:
    """Messages and receivers are letters. A receiver gives the listed answers to a message, and repeats the last."""

    def __init__(self, messages, receivers="X", gap_s=0, **answers):
        self.outbox = [QueuedMessage(message(name)) for name in messages]
        self.answers, self.log, self.saved, self.warnings = answers, [], [], []
        places = [Receiver(name, f"URL {name}", partial(self.send, name), gap_s) for name in receivers]
        self.sender = Sender(places, lambda: self.saved.append(self.list_waiting()), self.warnings.append)

    def send(self, receiver, sent):
        self.log.append(receiver + sent.id)
        first, *rest = self.answers.get(receiver + sent.id, [TAKEN])
        self.answers[receiver + sent.id] = rest or [first]
        return first

    def list_waiting(self):
        return {queued.message.id: "".join(sorted(queued.delivered)) for queued in self.outbox}

    def deliver(self, now_s=0, is_stopped=lambda: False):
        """Return the sendings, by receiver."""
        self.log = []
        self.sender.finish(self.outbox, now_s, is_stopped)
        return sorted(self.log, key=lambda sent: sent[0])


@table(
    "messages, receivers, answers, log, waiting",
    {
        "one receiver": ("ab", "X", {}, ["Xa", "Xb"], {}),
        "two receivers": ("ab", "XY", {}, ["Xa", "Xb", "Ya", "Yb"], {}),
        "a failure holds up later messages": ("ab", "X", {"Xa": [AWAY]}, ["Xa"], {"a": "", "b": ""}),
        "so does a lost answer": ("ab", "X", {"Xa": [UNKNOWN]}, ["Xa"], {"a": "", "b": ""}),
        "but no other receiver": ("a", "XY", {"Xa": [AWAY]}, ["Xa", "Ya"], {"a": "Y"}),
        "a refused message is given up": ("ab", "X", {"Xa": [REFUSED]}, ["Xa", "Xb"], {}),
    },
)
def test_messages_go_out_in_order_until_all_have_them(messages, receivers, answers, log, waiting):
    post = Post(messages, receivers, **answers)
    assert (post.deliver(), post.saved[-1]) == (log, waiting)


def test_the_state_is_saved_after_each_delivery():
    post = Post("abc")
    post.deliver()
    assert post.saved == [{"b": "", "c": ""}, {"c": ""}, {}]


@table("has_it, log", {"one of them": ("X", ["Ya"]), "a replaced one": ("Z", ["Xa", "Ya"])})
def test_after_a_restart_only_the_receivers_that_lack_a_message_get_it(has_it, log):
    post = Post("a", "XY")
    post.outbox[0].delivered.add(has_it)
    assert post.deliver() == log


def test_without_receivers_nothing_waits():
    post = Post("ab", "")
    assert (post.deliver(), post.outbox) == ([], [])


def test_a_stop_ends_the_round_after_the_current_message():
    post = Post("ab")
    assert (post.deliver(is_stopped=lambda: bool(post.log)), post.saved) == (["Xa"], [{"b": ""}])


def test_an_error_of_a_receiver_reaches_the_caller():
    """The watcher ends if nothing reads its output, and it has no other receiver."""

    def send(_message):
        raise BrokenPipeError

    with pytest.raises(BrokenPipeError):
        Sender([Receiver("X", "X", send)], list, pytest.fail).finish([QueuedMessage(message())], 0, bool)


def test_an_answer_that_never_ends_counts_as_a_time_out():
    ended, warnings, outbox = threading.Event(), [], [QueuedMessage(message())]
    sender = Sender([Receiver("X", "X", lambda _: ended.wait(DEADLINE_S))], list, warnings.append)
    for now, failing in ((0, set()), (299, set()), (300, {"X"})):
        sender.deliver(outbox, now, bool)
        assert sender.failing == failing
    ended.set()
    assert warnings == [
        "X: no response: timeout after 300 s; the message may have arrived, and is sent once more in 60 s"
    ]


def test_a_restart_does_not_add_to_the_repeats_after_a_time_out():
    first, second = Post("a", Xa=[UNKNOWN]), Post("", Xa=[UNKNOWN])
    first.deliver()
    second.outbox = msgspec.json.decode(msgspec.json.encode(first.outbox), type=list[QueuedMessage])
    assert (second.deliver(), second.outbox, second.sender.failing) == (["Xa"], [], {"URL X"})


def test_a_chat_gets_one_message_a_second():
    post = Post("abc", gap_s=1)
    assert [post.deliver(now) for now in (0, 0.9, 1, 2)] == [["Xa"], [], ["Xb"], ["Xc"]]


def test_a_clock_that_is_set_back_does_not_prolong_a_pause():
    post = Post("a", Xa=[AWAY, TAKEN])
    assert [post.deliver(now) for now in (5000, 1000)] == [["Xa"], ["Xa"]]


@table(
    "answers, times",
    {
        "from 5 seconds to 5 minutes": ([AWAY], [0, 5, 15, 35, 75, 155, 315, 615, 915, 3599]),
        "as long as it asks for": ([busy(40), AWAY, TAKEN], [0, 40, 120]),
        "but at least 5 seconds": ([busy(1), TAKEN], [0, 5]),
        "also beyond 5 minutes": ([busy(600), AWAY, TAKEN], [0, 600, 900]),
        "and at most an hour": ([busy(9000), TAKEN], [0, 3600]),
        "one repeat after a time-out": ([UNKNOWN], [0, 60]),
        "also with an outage between": ([UNKNOWN, AWAY, UNKNOWN], [0, 60, 180]),
        "a server's error is no time-out": ([Answer(SendResult.UNKNOWN, "", 502)] * 3 + [TAKEN], [0, 5, 15, 35]),
    },
)
def test_the_pause_between_tries_doubles(answers, times):
    post = Post("a", Xa=answers)
    assert [now for now in (*range(1000), 3599, 3600) if post.deliver(now)] == times


def test_a_delivery_resets_the_pause():
    post = Post("ab", Xa=[busy(100), TAKEN], Xb=[AWAY, TAKEN])
    assert [now for now in range(400) if post.deliver(now)] == [0, 100, 105]


@table(
    "answer, warning",
    {
        "away": (AWAY, "URL X: no luck; the message is kept, and sent again in 5 s"),
        "refused": (REFUSED, "URL X: no luck; message a is not sent there again"),
    },
)
def test_a_receiver_counts_as_failing_until_it_takes_a_message(answer, warning):
    post = Post("a", "XY", Xa=[answer, TAKEN])
    post.deliver()
    assert (post.sender.failing, post.warnings) == ({"URL X"}, [warning])
    post.outbox.append(QueuedMessage(message("b")))
    post.deliver(5)
    assert (post.sender.failing, post.warnings, post.outbox) == (set(), [warning], [])


SKIPPED = ["Xa", "Xb", "Xa"]


@table(
    "first, second, log, is_lost",
    {
        "it takes only the next one": ([AWAY], TAKEN, SKIPPED, True),
        "it has just come back": ([AWAY, TAKEN], TAKEN, SKIPPED, False),
        "it has come back with a limit": ([AWAY, busy(60)], TAKEN, SKIPPED, False),
        "it is still down": ([AWAY], AWAY, ["Xa", "Xb"], False),
        "it asks for a pause": ([busy(60)], TAKEN, ["Xa"], False),
        "it may have taken the message": ([UNKNOWN], TAKEN, ["Xa"], False),
    },
)
def test_after_ten_minutes_the_next_message_shows_whether_a_receiver_is_down(first, second, log, is_lost):
    post = Post("ab", Xa=[AWAY] * 7 + first, Xb=[second])
    assert {sent for now in range(0, LONGEST_PAUSE_AT + 300, 5) for sent in post.deliver(now)} == {"Xa"}
    assert post.deliver(LONGEST_PAUSE_AT + 300) == log
    assert post.warnings[-1].endswith("message a is not sent there again") is is_lost


@pytest.mark.parametrize(("count", "warnings"), [(1000, []), (1002, ["dropped the oldest 2"])])
def test_only_the_newest_1000_messages_wait(count, warnings):
    post = Post(map(str, range(count)))
    post.deliver(is_stopped=lambda: True)
    assert list(post.list_waiting()) == [str(number) for number in range(count - 1000, count)]
    assert [warning.partition(" of ")[0] for warning in post.warnings] == warnings
