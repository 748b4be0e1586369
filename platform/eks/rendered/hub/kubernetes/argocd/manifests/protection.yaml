# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: argocd-keeps-data
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups:
      - ''
      apiVersions:
      - v1
      operations:
      - DELETE
      resources:
      - namespaces
      - persistentvolumeclaims
      - persistentvolumes
    - apiGroups:
      - apiextensions.k8s.io
      apiVersions:
      - v1
      operations:
      - DELETE
      resources:
      - customresourcedefinitions
  validations:
  - expression: '!request.userInfo.username.startsWith(''system:serviceaccount:argocd:'')'
    message: Argo CD deletes no namespace, volume or CRD. Restore it in Git, or delete it as break-glass.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: argocd-keeps-data
spec:
  policyName: argocd-keeps-data
  validationActions:
  - Deny
