# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: self-signed
  namespace: cert-manager
  annotations:
    argocd.argoproj.io/sync-wave: '1'
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: platform-ca
  namespace: cert-manager
  annotations:
    argocd.argoproj.io/sync-wave: '1'
spec:
  isCA: true
  commonName: sightline platform CA
  secretName: platform-ca
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: RSA
    size: 4096
    rotationPolicy: Never
  issuerRef:
    kind: Issuer
    name: self-signed
---
apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata:
  name: platform-ca
  annotations:
    argocd.argoproj.io/sync-wave: '1'
spec:
  ca:
    secretName: platform-ca
