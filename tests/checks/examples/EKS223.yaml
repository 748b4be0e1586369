change: Datadog's key in the file
caught: EKS223
file: prod/kubernetes/datadog/manifests/agent.yaml
set:
  spec global credentials apiKey: example
