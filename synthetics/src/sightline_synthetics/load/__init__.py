"""Load tests with locust: a team's own users or the shop's, at a rate, against thresholds.

Only `plugin`, `locustfile` and `in_locust` import locust, because importing it patches the sockets of the process.
"""
