"""What runs inside locust's processes. Importing a module of it imports locust, which patches the sockets.

The `Controller` is where locust's master is, and a `Generator` on each worker; a single process has both. They talk by
locust's custom messages, and the `Session` of each process connects them to locust's events.
"""

START, SHARE, FINISH, REPORT = "sightline_start", "sightline_share", "sightline_finish", "sightline_report"
"""The types of the messages. Workers send `REPORT`, the master the others."""
