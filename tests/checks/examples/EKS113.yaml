change: The CNI ignores network policies
caught: EKS113
in: VpcCniAddon
set:
  Properties ConfigurationValues: '{"enableNetworkPolicy": "false"}'
