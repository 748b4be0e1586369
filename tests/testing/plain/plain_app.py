"""A Flask application that knows no tracer."""

import logging

from flask import Flask

app = Flask(__name__)


def charge():
    return "paid"


@app.post("/pay")
def pay():
    try:
        return charge()
    except TimeoutError:
        logging.getLogger(__name__).exception("the provider did not answer")
        return "try again later", 502
