# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: v1
kind: ConfigMap
metadata:
  name: vault-ca
  namespace: datadog
data:
  ca.crt: ''
