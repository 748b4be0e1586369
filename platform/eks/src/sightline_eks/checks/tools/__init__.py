"""The stock tools. Each takes all environments at once, works offline, and returns an `Outcome`."""
