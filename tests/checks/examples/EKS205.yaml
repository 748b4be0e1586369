change: A suppression for checkov
caught: EKS205
in: SystemLaunchTemplate
set:
  Metadata checkov skip:
  - id: CKV_AWS_79
