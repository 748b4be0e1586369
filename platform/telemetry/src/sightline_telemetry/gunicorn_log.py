"""gunicorn's logs as JSON: set `logger_class = "sightline_telemetry.gunicorn_log.JsonLogger"`.

gunicorn writes the access log after the span has ended, so the IDs come from the scope that the request middleware puts
in the WSGI environment.
"""

import logging
from typing import Any

from gunicorn.glogging import Logger

from sightline_telemetry import logs, request_scope, wsgi
from sightline_telemetry.settings import from_env


class JsonLogger(Logger):  # type: ignore[misc]  # gunicorn ships no types
    """Writes `gunicorn.error` and `gunicorn.access` as JSON."""

    def setup(self, cfg: Any) -> None:
        """Configure the logs of the master process; in a worker, `configure` replaces them."""
        super().setup(cfg)
        if not any(isinstance(handler, logs.JsonLogHandler) for handler in logging.getLogger().handlers):
            logs.configure(from_env(cfg.proc_name), lambda: None)
        for logger in (self.error_log, self.access_log):
            logger.handlers.clear()
            logger.propagate = True

    def access(self, resp: Any, req: Any, environ: Any, request_time: Any) -> None:
        """Log a request, except health checks, if gunicorn's access log is enabled."""
        held = environ.get(wsgi.ENVIRON_KEY)
        if not self.cfg.accesslog or not isinstance(held, request_scope.Scope) or not held.traced:
            return
        self.access_log.info(
            '"%s %s" %s in %d us',
            req.method,
            req.path,
            resp.status.partition(" ")[0],
            request_time.total_seconds() * 1e6,
            extra={"sightline_ids": held.ids},
        )
