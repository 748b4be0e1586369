"""Runs journeys and probes around the clock: `sightline journeys serve`."""
