# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nonprod.argocd-agent-client-tls
  namespace: argocd
spec:
  secretName: nonprod.argocd-agent-client-tls
  commonName: nonprod
  subject:
    organizationalUnits:
    - argocd-agent
  usages:
  - digital signature
  - client auth
  duration: 8760h
  renewBefore: 2880h
  privateKey:
    algorithm: RSA
    size: 3072
    encoding: PKCS8
    rotationPolicy: Always
  issuerRef:
    kind: ClusterIssuer
    name: platform-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nonprod.argocd-server-client-tls
  namespace: argocd
spec:
  secretName: nonprod.argocd-server-client-tls
  commonName: nonprod
  subject:
    organizationalUnits:
    - argocd-server
  usages:
  - digital signature
  - client auth
  duration: 8760h
  renewBefore: 2880h
  privateKey:
    algorithm: RSA
    size: 3072
    encoding: PKCS8
    rotationPolicy: Always
  issuerRef:
    kind: ClusterIssuer
    name: platform-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nonprod.argocd-redis-tls
  namespace: argocd
spec:
  secretName: nonprod.argocd-redis-tls
  dnsNames:
  - argocd-redis
  usages:
  - digital signature
  - server auth
  duration: 8760h
  renewBefore: 2880h
  privateKey:
    algorithm: RSA
    size: 3072
    encoding: PKCS8
    rotationPolicy: Always
  issuerRef:
    kind: ClusterIssuer
    name: platform-ca
---
apiVersion: v1
kind: Secret
metadata:
  name: cluster-nonprod
  namespace: argocd
  labels:
    argocd.argoproj.io/secret-type: cluster
    argocd-agent.argoproj-labs.io/agent-name: nonprod
  annotations:
    argocd.argoproj.io/skip-reconcile: 'true'
stringData:
  name: nonprod
  server: https://argocd-agent-resource-proxy:9090?agentName=nonprod
