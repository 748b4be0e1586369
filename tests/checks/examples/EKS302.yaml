Resources:
  developer:
    Type: AWS::EKS::AccessEntry
    Properties:
      PrincipalArn: arn:aws:iam::222222222222:role/developer
      KubernetesGroups: ["sightline:developer"]
      AccessPolicies:
        - PolicyArn: arn:aws:eks::aws:cluster-access-policy/AmazonEKSAdminPolicy
          AccessScope: {Type: cluster}
