# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: v1
kind: Namespace
metadata:
  name: datadog
  labels:
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
    pod-security.kubernetes.io/enforce-version: v1.36
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    sightline.dev/pod-security-reason: The agents read the logs and processes of their node, and the CSI driver mounts into pods.
