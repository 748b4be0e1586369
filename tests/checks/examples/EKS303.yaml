apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: added
rules:
  - {apiGroups: [""], resources: [namespaces], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: added}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: added}
subjects:
  - {kind: Group, name: "system:authenticated"}
