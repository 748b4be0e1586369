# Rendered by `sightline eks render`: edit the specs instead.
admissionController:
  replicas: 3
  podDisruptionBudget:
    enabled: true
    minAvailable: 2
    unhealthyPodEvictionPolicy: AlwaysAllow
  topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
    labelSelector:
      matchLabels:
        app.kubernetes.io/component: admission-controller
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/component: admission-controller
  nodeSelector:
    sightline.dev/node-group: system
  tolerations:
  - key: CriticalAddonsOnly
    operator: Exists
    effect: NoSchedule
  priorityClassName: system-cluster-critical
  webhookServer:
    port: 9443
  metering:
    port: 8000
  initContainer:
    image:
      defaultRegistry: ''
      repository: reg.kyverno.io/kyverno/kyvernopre
      tag: v1.19.1
  container:
    image:
      defaultRegistry: ''
      repository: reg.kyverno.io/kyverno/kyverno
      tag: v1.19.1
    resources:
      requests:
        cpu: 100m
        memory: 256Mi
      limits:
        cpu: '1'
        memory: 1Gi
reportsController:
  image:
    defaultRegistry: ''
    repository: reg.kyverno.io/kyverno/reports-controller
    tag: v1.19.1
  nodeSelector:
    sightline.dev/node-group: system
  tolerations:
  - key: CriticalAddonsOnly
    operator: Exists
    effect: NoSchedule
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      cpu: '1'
      memory: 768Mi
backgroundController:
  enabled: false
cleanupController:
  enabled: false
crds:
  migration:
    enabled: false
webhooksCleanup:
  enabled: false
rbac:
  roles:
    aggregate:
      admin: false
features:
  logging:
    format: json
  policyExceptions:
    enabled: false
  registryClient:
    credentialHelpers:
    - default
    - amazon
config:
  webhooks:
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values:
        - shop
