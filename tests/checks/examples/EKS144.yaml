change: Two service accounts share a role
caught: EKS144
in: ExternalDnsRoleAssociation
set:
  Properties RoleArn:
    Fn::GetAtt:
    - KarpenterRole
    - Arn
