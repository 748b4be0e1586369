# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: registry.datadoghq.com/operator
  tag: 1.29.0
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
resources:
  requests:
    cpu: 25m
    memory: 128Mi
  limits:
    cpu: '1'
    memory: 512Mi
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
    - ALL
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
clusterRole:
  kubeletFineGrainedAuthorization: true
operatorMetricsEnabled: 'false'
collectOperatorMetrics: false
