collect_ignore = ["billing", "checkout", "plain", "shop"]  # projects whose tests run in a pytest of their own
