"""The process that holds a pytest session, to collect a suite or to run its tests."""

from sightline_synthetics.journeys.worker import Worker, connect
from sightline_synthetics.journeys.worker_messages import Collect
from sightline_synthetics.suites.collection import Collection
from sightline_synthetics.suites.execution import Execution

if __name__ == "__main__":
    runner = connect()
    first = runner.receive()
    if isinstance(first, Collect):
        runner.send(Collection(first, runner.scratch).run())
    else:
        Execution(Worker(runner), first.collected.test.suite, first, runner.scratch).run()
    runner.exit()
