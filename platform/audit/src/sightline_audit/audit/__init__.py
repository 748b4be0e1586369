"""`sightline audit`: the checks of `doctor` for all monitors and SLOs of an organisation, without files."""
