# The work with which Kubernetes' own controllers finish a command, as regular expressions over actions.
# It is the part of their roles that a command causes:
# https://github.com/kubernetes/kubernetes/blob/master/plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go
- follows: delete namespaces
  # Finalizers can keep a namespace for hours, and the controller tries again.
  within_s: 86400
  controllers:
    namespace-controller: (get|list|delete|deletecollection) [^/]+|update namespaces/(status|finalize)
- follows: delete(collection)? (?!leases|events)[^/]+
  within_s: 600
  controllers:
    # It also looks at a secret that it deletes, but a thief of its token would do the same.
    generic-garbage-collector: (get (?!secrets)|delete |patch )[^/]+
- follows: >-
    (create|update|patch|delete|deletecollection) (namespaces|nodes|pods|deployments|replicasets|statefulsets|daemonsets|jobs|cronjobs|services|persistentvolumeclaims|horizontalpodautoscalers|poddisruptionbudgets|resourcequotas)(/scale|/eviction)?
  within_s: 600
  controllers:
    deployment-controller: (get|create|update|patch|delete) replicasets|(get|update) deployments(/status)?
    replicaset-controller: (create|patch|delete) pods|get replicasets|update replicasets/status
    statefulset-controller: (create|update|patch|delete) (pods|controllerrevisions|persistentvolumeclaims)|get statefulsets|update statefulsets/status
    daemon-set-controller: (create|update|patch|delete) (pods|controllerrevisions)|get daemonsets|update daemonsets/status
    cronjob-controller: (get|create|delete) jobs|get cronjobs|update cronjobs/status
    job-controller: (create|patch|delete) pods|get jobs|update jobs/status
    endpoint-controller: (create|update|delete) endpoints
    endpointslice-controller: (create|update|delete) endpointslices
    horizontal-pod-autoscaler: (get|update) \w+/scale|list pods|update horizontalpodautoscalers/status
    disruption-controller: get \w+/scale|update poddisruptionbudgets/status
    resourcequota-controller: update resourcequotas/status
    persistent-volume-binder: (get|update) persistentvolume(claim)?s(/status)?
    pvc-protection-controller: list pods|(get|update) persistentvolumeclaims
    pod-garbage-collector: delete pods|patch pods/status
    service-account-controller: create serviceaccounts
    root-ca-cert-publisher: (create|update) configmaps
