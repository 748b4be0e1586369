# Rendered by `sightline eks render`: edit the specs instead.
global:
  domain: localhost:8080
  image:
    repository: quay.io/argoproj/argocd
    tag: v3.4.7
  logging:
    format: json
  networkPolicy:
    create: false
  priorityClassName: system-cluster-critical
  nodeSelector:
    sightline.dev/node-group: system
  tolerations:
  - key: CriticalAddonsOnly
    operator: Exists
    effect: NoSchedule
crds:
  install: true
  keep: true
configs:
  cm:
    admin.enabled: true
    exec.enabled: false
    resource.compareoptions: 'ignoreAggregatedRoles: true'
  params:
    controller.diff.server.side: true
    controller.sync.timeout.seconds: 1800
  secret:
    createSecret: true
controller:
  extraArgs:
  - --redis-use-tls
  - --redis-ca-certificate=/tls/redis/ca.crt
  volumes:
  - name: redis-ca
    secret:
      secretName: argocd-redis-tls
      items:
      - key: ca.crt
        path: ca.crt
  volumeMounts:
  - name: redis-ca
    mountPath: /tls/redis
    readOnly: true
  resources:
    requests:
      cpu: 250m
      memory: 768Mi
    limits:
      memory: 2Gi
repoServer:
  extraArgs:
  - --redis-use-tls
  - --redis-ca-certificate=/tls/redis/ca.crt
  volumes:
  - name: redis-ca
    secret:
      secretName: argocd-redis-tls
      items:
      - key: ca.crt
        path: ca.crt
  volumeMounts:
  - name: redis-ca
    mountPath: /tls/redis
    readOnly: true
  resources:
    requests:
      cpu: 50m
      memory: 192Mi
    limits:
      memory: 1Gi
  replicas: 2
  pdb:
    enabled: true
    maxUnavailable: 1
  automountServiceAccountToken: false
server:
  extraArgs:
  - --redis=argocd-agent-redis-proxy:6379
  - --redis-use-tls
  - --redis-ca-certificate=/tls/redis/ca.crt
  volumes:
  - name: redis-ca
    secret:
      secretName: argocd-redis-tls
      items:
      - key: ca.crt
        path: ca.crt
  volumeMounts:
  - name: redis-ca
    mountPath: /tls/redis
    readOnly: true
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi
  replicas: 1
  clusterRoleRules:
    enabled: true
    rules:
    - apiGroups:
      - ''
      resources:
      - configmaps
      - events
      - persistentvolumeclaims
      - pods
      - pods/log
      - serviceaccounts
      - services
      verbs:
      - get
      - list
      - watch
    - apiGroups:
      - apps
      resources:
      - daemonsets
      - deployments
      - replicasets
      - statefulsets
      verbs:
      - get
      - list
      - watch
    - apiGroups:
      - autoscaling
      resources:
      - horizontalpodautoscalers
      verbs:
      - get
      - list
      - watch
    - apiGroups:
      - batch
      resources:
      - cronjobs
      - jobs
      verbs:
      - get
      - list
      - watch
    - apiGroups:
      - networking.k8s.io
      resources:
      - ingresses
      - networkpolicies
      verbs:
      - get
      - list
      - watch
    - apiGroups:
      - policy
      resources:
      - poddisruptionbudgets
      verbs:
      - get
      - list
      - watch
applicationSet:
  replicas: 1
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi
redis:
  enabled: false
redisSecretInit:
  enabled: false
externalRedis:
  host: argocd-redis
  port: 6379
  existingSecret: argocd-redis
dex:
  enabled: false
notifications:
  enabled: false
