change: Karpenter terminates any instance
caught: EKS141
in: KarpenterRolePolicy
delete:
- Properties PolicyDocument Statement Sid=DeleteOwn Condition
