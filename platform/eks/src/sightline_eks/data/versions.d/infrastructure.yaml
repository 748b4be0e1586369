version: sightline/eks-versions/v1
# Only `aws eks describe-addon-versions` lists the builds of add-ons, so these are builds that others deploy: for 1.36 see
# `source`, for 1.34 and 1.35 https://github.com/cookpad/terraform-aws-eks (versions.tf of release-1-34 and release-1-35).
addons:
  aws-ebs-csi-driver:
    versions: {"1.34": v1.56.0-eksbuild.1, "1.35": v1.56.0-eksbuild.1, "1.36": v1.62.0-eksbuild.1}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  coredns:
    versions: {"1.34": v1.13.2-eksbuild.1, "1.35": v1.13.2-eksbuild.1, "1.36": v1.14.3-eksbuild.3}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  eks-pod-identity-agent:
    versions: {"1.36": v1.3.10-eksbuild.3}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  kube-proxy:
    versions: {"1.34": v1.34.3-eksbuild.5, "1.35": v1.35.0-eksbuild.2, "1.36": v1.36.0-eksbuild.9}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
  vpc-cni:
    versions: {"1.34": v1.21.1-eksbuild.3, "1.35": v1.21.1-eksbuild.3, "1.36": v1.22.3-eksbuild.1}
    source: https://github.com/cogrion/cogrion-bootstrap/blob/18873a529e6a3376b035a204c7beaf687061f54b/examples/terraform/aws-eks-byo/README.md
# The release of the managed node groups for each minor. Without one, EKS takes the newest when the minor changes.
amis:
  node-groups-1.34: {version: 1.34.9-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.35: {version: 1.35.6-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.36: {version: 1.36.2-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
