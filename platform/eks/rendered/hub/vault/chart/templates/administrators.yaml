{{- with .Values.administrators }}
# No pod runs as this account. The administrators log in to Vault with its tokens.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "metadata" (dict "root" $ "name" .account) | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "metadata" (dict "root" $ "name" .account) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: [{{ .account }}]
    verbs: [create]
  # For `kubectl port-forward pod/NAME`.
  {{- range $resource, $verbs := dict "pods" "[get]" "pods/portforward" "[get, create]" }}
  - apiGroups: [""]
    resources: [{{ $resource }}]
    resourceNames:
      {{- range $.Values.servers }}
      - {{ .name }}
      {{- end }}
    verbs: {{ $verbs }}
  {{- end }}
  # For `kubectl port-forward service/NAME`, which looks for the pods of the Service.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [{{ $.Values.services.api }}, {{ $.Values.services.active }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "metadata" (dict "root" $ "name" .account) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .account }}}
subjects:
  {{- range .subjects }}
  - {apiGroup: rbac.authorization.k8s.io, kind: {{ .kind }}, name: {{ toJson .name }}}
  {{- end }}
{{- end }}
