# Keeps the quorum of Raft.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.name) | nindent 2 }}
spec:
  maxUnavailable: {{ .Values.maxUnavailable }}
  # A sealed server does not block the drain of its node, as it is not part of the quorum.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- toYaml .Values.selectors.server | nindent 6 }}
