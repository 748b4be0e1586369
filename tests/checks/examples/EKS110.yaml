change: A public endpoint
caught: EKS110
in: Cluster
set:
  Properties ResourcesVpcConfig EndpointPublicAccess: true
