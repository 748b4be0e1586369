# Rendered by `sightline eks render`: edit the specs instead.
global:
  leaderElection:
    namespace: cert-manager
  priorityClassName: system-cluster-critical
  rbac:
    aggregateClusterRoles: false
crds:
  enabled: true
  keep: true
image:
  repository: quay.io/jetstack/cert-manager-controller
  tag: v1.21.1
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
resources:
  requests:
    cpu: 10m
    memory: 64Mi
  limits:
    memory: 256Mi
webhook:
  image:
    repository: quay.io/jetstack/cert-manager-webhook
    tag: v1.21.1
  nodeSelector:
    sightline.dev/node-group: system
  tolerations:
  - key: CriticalAddonsOnly
    operator: Exists
    effect: NoSchedule
  resources:
    requests:
      cpu: 10m
      memory: 64Mi
    limits:
      memory: 128Mi
  replicaCount: 2
  securePort: 10260
  timeoutSeconds: 5
  podDisruptionBudget:
    enabled: true
    maxUnavailable: 1
  topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: webhook
cainjector:
  image:
    repository: quay.io/jetstack/cert-manager-cainjector
    tag: v1.21.1
  nodeSelector:
    sightline.dev/node-group: system
  tolerations:
  - key: CriticalAddonsOnly
    operator: Exists
    effect: NoSchedule
  resources:
    requests:
      cpu: 10m
      memory: 64Mi
    limits:
      memory: 256Mi
startupapicheck:
  enabled: false
