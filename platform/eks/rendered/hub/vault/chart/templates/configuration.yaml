# One file for each server, with its name and the servers to join.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.configMaps.servers) | nindent 2 }}
data:
  {{- range .Values.servers }}
  {{ .name }}.json: |
    {{- toPrettyJson .configuration | nindent 4 }}
  {{- end }}
---
# The cluster spec, for the sidecars and jobs.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.configMaps.model) | nindent 2 }}
data:
  cluster.yaml: |
    {{- .Values.specification | nindent 4 }}
