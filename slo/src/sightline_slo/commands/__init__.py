"""The subcommands of `sightline slo`: one file each, imported only when called."""
