# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: gcr.io/datadoghq/csi-driver
  tag: 1.4.0
driver:
  resources:
    requests:
      cpu: 10m
      memory: 32Mi
    limits:
      cpu: '1'
      memory: 128Mi
registrar:
  image:
    repository: registry.k8s.io/sig-storage/csi-node-driver-registrar
    tag: v2.0.1
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop:
      - ALL
sockets:
  apmHostSocketPath: /var/run/datadog/apm.socket
  dsdHostSocketPath: /var/run/datadog/dsd.socket
apm:
  enabled: false
tolerations:
- operator: Exists
priorityClassName: system-node-critical
