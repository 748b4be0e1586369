change: A foreign account assumes the nodes' role
caught: EKS143
in: NodeRole
set:
  Properties AssumeRolePolicyDocument Statement 0 Principal AWS: arn:aws:iam::999999999999:role/other
