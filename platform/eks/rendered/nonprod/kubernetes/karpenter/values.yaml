# Rendered by `sightline eks render`: edit the specs instead.
replicas: 2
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
      app.kubernetes.io/name: karpenter
- maxSkew: 1
  topologyKey: topology.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels:
      app.kubernetes.io/name: karpenter
serviceAccount:
  name: karpenter
controller:
  image:
    repository: public.ecr.aws/karpenter/controller
    tag: 1.14.1
    digest: ''
  env:
  - name: AWS_REGION
    value: eu-central-1
  resources:
    requests:
      cpu: 200m
      memory: 512Mi
    limits:
      cpu: '1'
      memory: 1Gi
settings:
  clusterName: nonprod
  eksControlPlane: true
  interruptionQueue: sightline-nonprod-karpenter
  enableZonalShift: true
