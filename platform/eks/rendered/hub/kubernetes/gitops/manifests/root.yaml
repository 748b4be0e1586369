# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata:
  name: gitops
  namespace: argocd
spec:
  sourceRepos:
  - https://git.example.com/sightline.git
  destinations:
  - name: in-cluster
    namespace: argocd
  clusterResourceWhitelist: []
  namespaceResourceWhitelist:
  - group: argoproj.io
    kind: AppProject
  - group: argoproj.io
    kind: Application
  - group: argoproj.io
    kind: ApplicationSet
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata:
  name: projects
  namespace: argocd
spec:
  sourceRepos:
  - https://git.example.com/sightline.git
  destinations:
  - name: in-cluster
    namespace: argocd
  clusterResourceWhitelist: []
  namespaceResourceWhitelist:
  - group: argoproj.io
    kind: AppProject
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: gitops
  namespace: argocd
spec:
  project: gitops
  source:
    repoURL: https://git.example.com/sightline.git
    targetRevision: main
    path: platform/eks/rendered/hub/kubernetes/gitops/manifests
  destination:
    name: in-cluster
    namespace: argocd
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions:
    - ServerSideApply=true
    - RespectIgnoreDifferences=true
    - SkipDryRunOnMissingResource=true
    - FailOnSharedResource=true
    retry:
      limit: 12
      refresh: true
      backoff:
        duration: 10s
        factor: 2
        maxDuration: 3m
