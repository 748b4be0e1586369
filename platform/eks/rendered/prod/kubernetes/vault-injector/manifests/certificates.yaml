# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: vault-injector-self-signed
  namespace: vault-injector
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: vault-injector-ca
  namespace: vault-injector
spec:
  secretName: vault-injector-ca
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: vault-injector-self-signed
  isCA: true
  commonName: vault-injector-ca
  duration: 43800h
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: vault-injector-ca
  namespace: vault-injector
spec:
  ca:
    secretName: vault-injector-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: vault-injector-tls
  namespace: vault-injector
spec:
  secretName: vault-injector-tls
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: vault-injector-ca
  dnsNames:
  - vault-agent-injector-svc.vault-injector.svc
  usages:
  - digital signature
  - server auth
  duration: 2160h
