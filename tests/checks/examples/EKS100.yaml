change: A property that does not exist
caught: EKS100 E3002
in: Cluster
set:
  Properties Public: true
