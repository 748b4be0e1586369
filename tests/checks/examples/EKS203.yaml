change: No checkov, with --require-tools
caught: EKS203
without: checkov
