apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: added
  namespace: shop
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: added, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: added}
subjects:
  - {kind: ServiceAccount, name: cart, namespace: shop}
