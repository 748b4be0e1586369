change: Pods reach the instance metadata
caught: EKS120
in: SystemLaunchTemplate
set:
  Properties LaunchTemplateData MetadataOptions HttpPutResponseHopLimit: 2
