# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: registry.k8s.io/metrics-server/metrics-server
  tag: v0.8.1
replicas: 2
podDisruptionBudget:
  enabled: true
  maxUnavailable: 1
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
topologySpreadConstraints:
- maxSkew: 1
  topologyKey: kubernetes.io/hostname
  whenUnsatisfiable: DoNotSchedule
  labelSelector:
    matchLabels:
      app.kubernetes.io/name: metrics-server
- maxSkew: 1
  topologyKey: topology.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels:
      app.kubernetes.io/name: metrics-server
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    cpu: '1'
    memory: 512Mi
containerPort: 10250
tls:
  type: cert-manager
apiService:
  insecureSkipTLSVerify: false
