apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: added
  namespace: shop
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [get, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: added, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: added}
subjects:
  - {kind: Group, name: "sightline:developer"}
