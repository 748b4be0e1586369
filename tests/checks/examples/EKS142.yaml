change: Karpenter creates access entries
caught: EKS142
in: KarpenterRolePolicy
set:
  Properties PolicyDocument Statement Sid=ReadCluster Action +: eks:CreateAccessEntry
