"""Attacks that served to develop the detector, despite this package's name. The set that is held out is `reserve`."""

from __future__ import annotations

from sightline_secops.bench.held_out import elsewhere, in_aws

# A run plays one half or the other, so each half has attacks on every source.
SCRIPTS = (*in_aws.SCRIPTS[::2], *elsewhere.SCRIPTS[::2], *in_aws.SCRIPTS[1::2], *elsewhere.SCRIPTS[1::2])
