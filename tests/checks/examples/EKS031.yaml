addons:
  values:
    argo-cd: {repoServer: {replicas: 3}}
