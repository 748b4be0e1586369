# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: argocd-agent-principal-tls
  namespace: argocd
spec:
  secretName: argocd-agent-principal-tls
  dnsNames:
  - argocd-agent.platform.internal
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
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: argocd-agent-resource-proxy-tls
  namespace: argocd
spec:
  secretName: argocd-agent-resource-proxy-tls
  dnsNames:
  - argocd-agent-resource-proxy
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
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: argocd-redis-proxy-tls
  namespace: argocd
spec:
  secretName: argocd-redis-proxy-tls
  dnsNames:
  - argocd-agent-redis-proxy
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
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: argocd-agent-jwt
  namespace: argocd
spec:
  secretName: argocd-agent-jwt
  dnsNames:
  - jwt.argocd-agent.invalid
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
