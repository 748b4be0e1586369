"""What all packages share: the `sightline` command, findings, specs, plans, HTTP and output."""
