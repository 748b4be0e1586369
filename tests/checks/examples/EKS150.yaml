change: Unencrypted disks of nodes
caught: EKS150
in: SystemLaunchTemplate
set:
  Properties LaunchTemplateData BlockDeviceMappings 0 Ebs Encrypted: false
