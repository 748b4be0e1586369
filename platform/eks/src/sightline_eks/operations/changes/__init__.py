"""Changes of stacks and of rendered files, as plans of `sightline_core.plan`."""
