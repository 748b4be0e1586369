"""Chooses the users of a run by class and tag, and refuses a run that could not do what was asked."""

import sysconfig
import traceback
from collections.abc import Collection, Iterator
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any

from locust import FastHttpUser, HttpUser, User

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_core.suggestions import suggestion

if TYPE_CHECKING:
    from locust.env import Environment

    from sightline_synthetics.load.settings import LoadSettings

_LIBRARIES = ("<", str(Path(__file__).parent), *(sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib")))


def choose_users(environment: Environment, settings: LoadSettings) -> None:
    """Keep the user classes that were asked for and have a task with the tags.

    Raises:
        SightlineError: a class or tag is unknown, or no user is left that can run.
    """
    options = environment.parsed_options
    classes = {user_class.__name__: user_class for user_class in environment.user_classes}
    _require_known("user class", settings.user_classes, classes)
    chosen = [user_class for name, user_class in classes.items() if name in (settings.user_classes or classes)]
    wanted, excluded = set(options.tags or ()), set(options.exclude_tags or ())
    if wanted or excluded:
        known = {tag for user_class in classes.values() for tags in _list_tags(user_class, set()) for tag in tags}
        _require_known("tag", wanted | excluded, known)
        # Locust would start the other users, too, and each would raise an exception in a loop.
        chosen = [
            user_class
            for user_class in chosen
            if any((tags & wanted or not wanted) and not tags & excluded for tags in _list_tags(user_class, set()))
        ]
    if not chosen:
        raise SightlineError("no task is left", why="the tags exclude all of them", help="change the tags or classes")
    for user_class in chosen:
        host = str(environment.host or user_class.host or "")
        if (
            options.headless
            and issubclass(user_class, HttpUser | FastHttpUser)
            and not host.startswith(("http://", "https://"))
        ):
            raise SightlineError(
                "no target",
                where=user_class.__name__,
                why="it needs a URL that begins with http:// or https://",
                help="use --target (locust: --host), or set `host` in the class",
            )
        if user_class.run is not User.run and (settings.rate or settings.visits):
            raise SightlineError(
                "cannot count visits",
                where=user_class.__name__,
                why="it has no tasks",
                help="use @task, or no rate and visits",
            )
    environment.user_classes[:] = chosen


def require_feasible(settings: LoadSettings, users: int | None, workers: int) -> None:
    """Check that a run can have its shape and rate; `users` is None if the locustfile varies their number.

    Raises:
        SightlineError: it cannot.
    """
    if settings.shape != "steady" and not (settings.rate and settings.duration):
        raise SightlineError(
            f"the shape `{settings.shape}` needs a rate and a duration", help="add both, such as --rate 20 --for 5m"
        )
    if 0 < settings.duration <= settings.warm_up:
        raise SightlineError("--warm-up must be shorter than --for", help="increase --for, or reduce --warm-up")
    if users is not None and users < workers and (settings.rate or settings.visits):
        raise SightlineError(
            f"{count_of(users, 'user')} for {count_of(workers, 'worker')}",
            why="each worker makes its share of the visits",
            help=f"use --users {workers} or more",
        )


def locate(trace: TracebackType | None) -> str:
    """Return `file:line` of the innermost call that is not in a library, or else of the innermost."""
    calls = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(trace)]
    own = [call for call in calls if not call[0].startswith(_LIBRARIES)] or calls
    return f"{own[-1][0]}:{own[-1][1]}" if own else "an unknown place"


def _require_known(kind: str, names: Collection[str], known: Collection[str]) -> None:
    for name in sorted(names):
        if name not in known:
            listing = f"the locustfile has: {', '.join(sorted(known)) or 'none'}"
            raise SightlineError(f"unknown {kind}", where=name, help=suggestion(name, known, listing))


def _list_tags(holder: Any, seen: set[Any]) -> Iterator[set[str]]:
    """Yield the tags of each task of a user or task set."""
    for task in holder.tasks:
        if not hasattr(task, "tasks"):
            yield set(getattr(task, "locust_tag_set", ()))
        elif task not in seen:
            seen.add(task)
            yield from _list_tags(task, seen)
