# The built-in personas. Only break-glass has a way to gain further rights.
version: sightline/eks-personas/v1
personas:
  break-glass:
    why: Everything, for the first deployment and for incidents.

  ci:
    why: Waits for rollouts of the applications and reports why they failed. Only Argo CD deploys.
    namespaced:
      - verbs: [get, list, watch]
        resources: [pods, services, events, events.events.k8s.io, ingresses.networking.k8s.io, jobs.batch,
                    deployments.apps, replicasets.apps, statefulsets.apps, daemonsets.apps]
    cluster:
      - verbs: [get, list, watch]
        resources: [namespaces, applications.argoproj.io]

  developer:
    why: Reads the applications and their logs, and restarts their pods.
    includes: [ci]
    namespaced:
      - verbs: [get, list, watch]
        resources: [configmaps, serviceaccounts, persistentvolumeclaims, resourcequotas, limitranges, endpoints,
                    endpointslices.discovery.k8s.io, networkpolicies.networking.k8s.io, cronjobs.batch,
                    controllerrevisions.apps, horizontalpodautoscalers.autoscaling, poddisruptionbudgets.policy,
                    certificates.cert-manager.io, targetgroupbindings.elbv2.k8s.aws]
      - {verbs: [get, list], resources: [pods.metrics.k8s.io]}
      - {verbs: [get], resources: [pods/log]}
      - {verbs: [delete], resources: [pods, jobs.batch]}

  viewer:
    why: Reads the whole cluster, but neither Secrets nor logs.
    cluster:
      - verbs: [get, list, watch]
        resources: [namespaces, nodes, pods, services, endpoints, events, events.events.k8s.io, configmaps,
                    serviceaccounts, persistentvolumes, persistentvolumeclaims, resourcequotas, limitranges,
                    replicationcontrollers, deployments.apps, replicasets.apps, statefulsets.apps, daemonsets.apps,
                    controllerrevisions.apps, jobs.batch, cronjobs.batch, horizontalpodautoscalers.autoscaling,
                    poddisruptionbudgets.policy, leases.coordination.k8s.io, priorityclasses.scheduling.k8s.io]
      - verbs: [get, list, watch]
        resources: [ingresses.networking.k8s.io, ingressclasses.networking.k8s.io, networkpolicies.networking.k8s.io,
                    endpointslices.discovery.k8s.io, storageclasses.storage.k8s.io, csidrivers.storage.k8s.io,
                    csinodes.storage.k8s.io, volumeattachments.storage.k8s.io]
      - verbs: [get, list, watch]
        resources: [roles.rbac.authorization.k8s.io, rolebindings.rbac.authorization.k8s.io,
                    clusterroles.rbac.authorization.k8s.io, clusterrolebindings.rbac.authorization.k8s.io,
                    mutatingwebhookconfigurations.admissionregistration.k8s.io,
                    validatingwebhookconfigurations.admissionregistration.k8s.io,
                    validatingadmissionpolicies.admissionregistration.k8s.io,
                    validatingadmissionpolicybindings.admissionregistration.k8s.io,
                    customresourcedefinitions.apiextensions.k8s.io, apiservices.apiregistration.k8s.io,
                    certificatesigningrequests.certificates.k8s.io]
      - verbs: [get, list, watch]
        resources: [applications.argoproj.io, applicationsets.argoproj.io, appprojects.argoproj.io,
                    certificates.cert-manager.io, certificaterequests.cert-manager.io, issuers.cert-manager.io,
                    clusterissuers.cert-manager.io, datadogagents.datadoghq.com,
                    nodepools.karpenter.sh, nodeclaims.karpenter.sh, ec2nodeclasses.karpenter.k8s.aws,
                    backups.velero.io, restores.velero.io, schedules.velero.io, backupstoragelocations.velero.io,
                    volumesnapshotlocations.velero.io, targetgroupbindings.elbv2.k8s.aws,
                    ingressclassparams.elbv2.k8s.aws, policyendpoints.networking.k8s.aws]
      - {verbs: [get, list], resources: [pods.metrics.k8s.io, nodes.metrics.k8s.io]}

  sre:
    why: Reads the whole cluster and its logs, restarts and scales pods, and drains and replaces nodes.
    includes: [viewer, developer]
    cluster:
      - {verbs: [get], resources: [pods/log]}
      - {verbs: [delete], resources: [pods, jobs.batch, nodes, nodeclaims.karpenter.sh]}
      - {verbs: [create], resources: [pods/eviction]}
      - {verbs: [patch], resources: [nodes]}
      - {verbs: [get, update, patch], resources: [deployments.apps/scale, statefulsets.apps/scale]}

# What they get beyond that in a cluster with `signing`.
with_signing:
  developer:
    why: Reads why images are not trusted.
    namespaced:
      - {verbs: [get, list, watch], resources: [policyreports.wgpolicyk8s.io]}

  viewer:
    why: Reads Kyverno's policies and their results.
    cluster:
      - verbs: [get, list, watch]
        resources: [clusterpolicies.kyverno.io, imagevalidatingpolicies.policies.kyverno.io,
                    mutatingpolicies.policies.kyverno.io, validatingpolicies.policies.kyverno.io,
                    policyreports.wgpolicyk8s.io]

# What they get in a cluster whose applications may have Rollouts. They also read the other kinds that these declare.
with_rollouts:
  ci:
    why: Waits for a Rollout.
    namespaced:
      - {verbs: [get, list, watch], resources: [rollouts.argoproj.io, analysisruns.argoproj.io, experiments.argoproj.io]}

  developer:
    why: Aborts, retries and promotes a Rollout. Its pods cannot be changed by its status.
    namespaced:
      - {verbs: [get, patch], resources: [rollouts.argoproj.io/status]}

  viewer:
    why: Reads Rollouts and their analyses.
    cluster:
      - verbs: [get, list, watch]
        resources: [rollouts.argoproj.io, analysisruns.argoproj.io, experiments.argoproj.io,
                    analysistemplates.argoproj.io, clusteranalysistemplates.argoproj.io]
