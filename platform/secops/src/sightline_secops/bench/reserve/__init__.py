"""The attacks that are held out: whoever develops the detector does not read this package, and tunes nothing on it.

They were written without reading or running the detector. Once a choice is made with their results in mind, they are
no longer held out.
"""

from __future__ import annotations

from sightline_secops.bench.reserve import elsewhere, in_aws

# A run plays one half or the other, so each half has attacks on every source.
SCRIPTS = (*in_aws.SCRIPTS[::2], *elsewhere.SCRIPTS[::2], *in_aws.SCRIPTS[1::2], *elsewhere.SCRIPTS[1::2])
