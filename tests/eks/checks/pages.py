"""Writes the page of a code from its example."""

from dataclasses import replace

from sightline_core.render import render
from tests.support.check_pages import PAGES
from tests.support.golden import hold


def hold_page(change, findings):
    """Hold the page to the first finding, without its place, which moves whenever the samples change."""
    code, answer = change.code, render([replace(findings[0], span=None)], {}).rstrip()
    text = f"""\
# {code}

## Bad

{change}. [`examples/{code}.yaml`](examples/{code}.yaml) describes this change to `platform/eks/rendered`, after which
`sightline eks check` gives:

```text
{answer}
```

## Good

The files of [`platform/eks/rendered`](../../platform/eks/rendered), as `sightline eks render` writes them.
"""
    hold(PAGES / f"{code}.md", text)
