version: sightline/eks-versions/v1
addons:
  aws-ebs-csi-driver: {source: "https://docs.aws.amazon.com/eks/latest/userguide/ebs-csi.html"}
  coredns: {source: "https://docs.aws.amazon.com/eks/latest/userguide/managing-coredns.html"}
  eks-pod-identity-agent: {source: "https://docs.aws.amazon.com/eks/latest/userguide/pod-id-agent-setup.html"}
  kube-proxy: {source: "https://docs.aws.amazon.com/eks/latest/userguide/managing-kube-proxy.html"}
  vpc-cni: {source: "https://docs.aws.amazon.com/eks/latest/userguide/managing-vpc-cni.html"}
amis:
  node-groups-1.34: {version: 1.34.9-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.35: {version: 1.35.6-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
  node-groups-1.36: {version: 1.36.2-20260714, source: "https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md"}
