change: An SSH key on the nodes
caught: EKS121
in: SystemLaunchTemplate
set:
  Properties LaunchTemplateData KeyName: operator
