change: All actions of SQS
caught: EKS140
in: KarpenterRolePolicy
set:
  Properties PolicyDocument Statement Sid=ReadInterruptions Action:
  - sqs:*
