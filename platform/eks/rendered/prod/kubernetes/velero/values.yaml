# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: docker.io/velero/velero
  tag: v1.18.1
initContainers:
- name: velero-plugin-for-aws
  image: docker.io/velero/velero-plugin-for-aws:v1.14.2
  resources:
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      cpu: '1'
      memory: 256Mi
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop:
      - ALL
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
    runAsUser: 65532
    runAsGroup: 65532
  volumeMounts:
  - name: plugins
    mountPath: /target
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
resources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    cpu: '1'
    memory: 1Gi
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
    - ALL
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
  runAsUser: 65532
  runAsGroup: 65532
serviceAccount:
  server:
    name: velero
credentials:
  useSecret: false
upgradeCRDs: false
configuration:
  backupStorageLocation:
  - name: default
    provider: aws
    config:
      region: eu-central-1
    bucket: sightline-prod-velero-333333333333
    default: true
  volumeSnapshotLocation:
  - name: default
    provider: aws
    config:
      region: eu-central-1
  logFormat: json
schedules:
  daily:
    schedule: 0 2 * * *
    template:
      ttl: 720h0m0s
      includedNamespaces:
      - '*'
      excludedNamespaces:
      - kube-node-lease
      - kube-public
      - kube-system
      - velero
      snapshotVolumes: true
      storageLocation: default
      volumeSnapshotLocations:
      - default
  frequent:
    schedule: 0 6-22/4 * * *
    template:
      ttl: 168h0m0s
      includedNamespaces:
      - '*'
      excludedNamespaces:
      - kube-node-lease
      - kube-public
      - kube-system
      - velero
      snapshotVolumes: true
      storageLocation: default
      volumeSnapshotLocations:
      - default
