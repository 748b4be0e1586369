{{- range $part, $name := .Values.accounts }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "metadata" (dict "root" $ "name" $name) | nindent 2 }}
# Pods that need a token mount it as a projected volume with an audience.
automountServiceAccountToken: false
{{- end }}
---
# Service registration: each server sets the labels of its own pod, such as for the leader.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.accounts.server) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    resourceNames:
      {{- range .Values.servers }}
      - {{ .name }}
      {{- end }}
    verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.accounts.server) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Values.accounts.server }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Values.accounts.server }}, namespace: {{ .Values.namespace }}}
{{- if .Values.reviewsTokens }}
---
# Vault reviews tokens of this cluster with its own service account. For other clusters, it has other tokens.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Values.namespace }}-{{ .Values.accounts.server }}-token-review
  labels:
    {{- include "labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: system:auth-delegator}
subjects:
  - {kind: ServiceAccount, name: {{ .Values.accounts.server }}, namespace: {{ .Values.namespace }}}
{{- end }}
