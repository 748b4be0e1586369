change: Any repository
caught: EKS230
file: prod/kubernetes/projects/manifests/projects.yaml
set:
  spec sourceRepos:
  - '*'
