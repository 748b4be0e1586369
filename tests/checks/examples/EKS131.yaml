change: The access host in the group of the nodes
caught: EKS131
in: AccessHost
set:
  Properties SecurityGroupIds +:
    Fn::GetAtt:
    - NodesSecurityGroup
    - GroupId
