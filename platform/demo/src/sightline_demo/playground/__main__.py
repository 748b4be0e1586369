"""`python -m sightline_demo.playground` takes the options of `sightline local serve`."""

import os
import sys
from functools import partial

import click

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_demo.playground.releases import Releases
from sightline_demo.playground.routes import attach
from sightline_demo.playground.switches import read_shop
from sightline_demo.stack import CANARY_VARIABLE
from sightline_local.cli import serve

try:
    shop = read_shop(os.environ)
    releases = Releases(os.environ) if CANARY_VARIABLE in os.environ else None
    serve.main(obj=partial(attach, shop, releases=releases))
except SightlineError as error:
    click.echo(error.frame(), err=True)
    sys.exit(ExitCode.ERROR)
