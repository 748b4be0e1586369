"""Where the time of one endpoint goes, for the console, the terminal, `sightline run` and an investigation."""
