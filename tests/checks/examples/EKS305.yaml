apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: added
  labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}
rules:
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
