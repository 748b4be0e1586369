collect_ignore = ["billing"]  # an example project, whose tests run in a pytest of their own
