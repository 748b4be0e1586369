"""A run ends when it is told to, whatever the target and the locustfile do, and leaves no process behind."""

import signal
import threading

import pytest

from tests.synthetics.load.kit import LENIENT, LOCUST, Answer, Asked, Desk, SmallShop, Target

pytestmark = pytest.mark.slow


@pytest.mark.known_harm
def test_ctrl_c_ends_an_endless_run_with_a_complete_ledger(desk: Desk) -> None:
    """Under full load, when an exception for Ctrl-C would land in any greenlet. The verdict counts."""
    shop = SmallShop()
    with Target(shop) as target:
        run = desk.run("--target", target.url, "--rate=0")
        run.wait_until(lambda: shop.orders)
        run.popen.send_signal(signal.SIGINT)
        run.wait(0)
    assert run.data["bought"]["checkouts"] == run.data["bought"]["orders"] == len(shop.orders)
    run.wait_until_gone()


@pytest.mark.costly
def test_sigterm_ends_workers_that_hang_and_swallow_exceptions(desk: Desk) -> None:
    """Also a program that the locustfile started. A run that is cut short is not a pass."""
    file = desk.write("""
        import subprocess
        from locust import HttpUser, task

        class Stubborn(HttpUser):
            @task
            def insist(self):
                subprocess.Popen(["sleep", "600"])
                while True:
                    try:
                        self.client.get("/")
                    except BaseException:
                        pass
    """)
    released = threading.Event()

    def hang(_: Asked) -> Answer:
        released.wait()
        return 200, {}, b""

    with Target(hang) as target:
        try:
            run = desk.run(
                "-f", file, "--target", target.url, "--for=10m", "--users=2", "--processes=2", "--stop-timeout=0"
            )
            run.wait_until(lambda: len(target.asked) == 2)
            run.popen.terminate()
            run.wait(130)
        finally:
            released.set()
    assert run.data["visits"]["unfinished"] == 2
    assert run.data["reasons"][:2] == ["interrupted before the planned end", "no request was answered"]
    run.wait_until_gone()


@pytest.mark.costly
def test_ctrl_c_ends_plain_locust_whose_task_never_yields(desk: Desk) -> None:
    """No greenlet runs any more, and the task swallows KeyboardInterrupt."""
    file = desk.write("""
        import pathlib
        from locust import User, task
        from sightline_synthetics.load.plugin import configure

        configure(stop_timeout=0)

        class Spinning(User):
            @task
            def spin(self):
                pathlib.Path("spinning").touch()
                from gevent.monkey import get_original
                while True:
                    try:
                        get_original("time", "sleep")(1)
                    except BaseException:
                        pass
    """)
    run = desk.start(*LOCUST, "-f", file, "--headless", **LENIENT)
    run.wait_until((desk.folder / "spinning").exists)
    run.popen.send_signal(signal.SIGINT)
    run.wait(2)
    assert "ended by force" in run.out


def test_a_task_may_end_the_run_and_its_exceptions_fail_it(desk: Desk) -> None:
    """`runner.quit()` in a task kills its own greenlet half way in locust alone."""
    file = desk.write("""
        import itertools
        from locust import HttpUser, task

        NUMBERS = itertools.count()

        class Quitter(HttpUser):
            @task
            def work(self):
                self.client.get("/")
                if next(NUMBERS) == 5:
                    self.environment.runner.quit()
                raise KeyError("id")
    """)
    with Target() as target:
        run = desk.run("-f", file, "--target", target.url, "--users=3")
        run.wait(1)
    [reason] = run.data["reasons"]
    assert f"raised KeyError: 'id' at {desk.folder / file}:12" in reason
    assert run.err.count("Traceback") == 1


def test_a_run_whose_users_have_all_stopped_ends_and_fails(desk: Desk) -> None:
    """Locust would idle for the rest of the time, and pass."""
    file = desk.write("""
        from locust import HttpUser, task
        from locust.exception import StopUser

        class Once(HttpUser):
            @task
            def work(self):
                self.client.get("/")
                raise StopUser
    """)
    with Target() as target:
        run = desk.run("-f", file, "--target", target.url, "--users=2", "--rate=10", "--for=10m")
        run.wait(1)
    assert "2 of 6000 visits started" in run.data["reasons"][0]
    assert "a process had no users left" in run.data["reasons"][0]
