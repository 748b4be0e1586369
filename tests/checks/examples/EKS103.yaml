change: An OIDC provider for IRSA
caught: EKS103
set:
  Resources Oidc:
    Type: AWS::IAM::OIDCProvider
    Properties:
      Url: https://oidc.example.com
      ClientIdList:
      - sts.amazonaws.com
