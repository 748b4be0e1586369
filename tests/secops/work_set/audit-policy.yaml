# Modelled on EKS: https://github.com/aws/aws-eks-best-practices, content/security/docs/detective.md
# To keep the sets small, the idle traffic of the control plane and `managedFields` are left out.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - {level: None, users: [admin, "system:apiserver"]}  # `admin` is the recorder itself.
  - {level: None, users: ["system:kube-controller-manager"], verbs: [get, list, watch]}
  - {level: None, userGroups: ["system:serviceaccounts:kube-system"], nonResourceURLs: ["/api*"]}
  - {level: None, nonResourceURLs: ["/healthz*", /version, "/swagger*"]}
  - {level: None, resources: [{group: "", resources: [events]}]}
  - {level: Metadata, resources: [{group: "", resources: [secrets, configmaps]}]}
  - {level: Request, resources: [{group: "", resources: [serviceaccounts/token]}]}
  - {level: Request, userGroups: ["system:nodes"], verbs: [update, patch]}
  - {level: Request, verbs: [get, list, watch, deletecollection]}
  - {level: RequestResponse}
