change: Nonprod reaches the API server
caught: EKS130
in: ControlPlaneSecurityGroup
set:
  Properties SecurityGroupIngress 0 CidrIp: 10.1.0.0/16
