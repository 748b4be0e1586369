# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: prod.argocd-agent-client-tls
  namespace: argocd
spec:
  secretName: prod.argocd-agent-client-tls
  commonName: prod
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
  name: prod.argocd-server-client-tls
  namespace: argocd
spec:
  secretName: prod.argocd-server-client-tls
  commonName: prod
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
  name: prod.argocd-redis-tls
  namespace: argocd
spec:
  secretName: prod.argocd-redis-tls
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
  name: cluster-prod
  namespace: argocd
  labels:
    argocd.argoproj.io/secret-type: cluster
    argocd-agent.argoproj-labs.io/agent-name: prod
  annotations:
    argocd.argoproj.io/skip-reconcile: 'true'
stringData:
  name: prod
  server: https://argocd-agent-resource-proxy:9090?agentName=prod
