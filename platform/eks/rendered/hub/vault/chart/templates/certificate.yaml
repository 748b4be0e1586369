# Issued by cert-manager, but not by this Vault, which needs the certificate to start.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.certificate.name) | nindent 2 }}
spec:
  secretName: {{ .Values.certificate.name }}
  secretTemplate:
    labels:
      {{- include "labels" . | nindent 6 }}
  duration: {{ .Values.certificate.duration }}
  renewBefore: {{ .Values.certificate.renewBefore }}
  revisionHistoryLimit: 3
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth]
  dnsNames:
    {{- toYaml .Values.certificate.dnsNames | nindent 4 }}
  issuerRef:
    group: cert-manager.io
    kind: {{ .Values.certificate.issuerKind }}
    name: {{ .Values.certificate.issuer }}
