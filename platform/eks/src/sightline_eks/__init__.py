"""EKS clusters from typed specs: CloudFormation, manifests, checks and operations."""
