change: The principal on the internet
caught: EKS216
file: hub/kubernetes/argocd-agent/manifests/principal.yaml
in: Service/argocd-agent-principal
set:
  metadata annotations service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
