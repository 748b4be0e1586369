# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: karpenter-leader-election
spec:
  priorityLevelConfiguration:
    name: leader-election
  matchingPrecedence: 200
  distinguisherMethod:
    type: ByUser
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount:
        namespace: karpenter
        name: karpenter
    resourceRules:
    - apiGroups:
      - coordination.k8s.io
      resources:
      - leases
      namespaces:
      - karpenter
      verbs:
      - get
      - create
      - update
