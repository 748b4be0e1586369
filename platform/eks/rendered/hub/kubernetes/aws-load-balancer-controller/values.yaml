# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: public.ecr.aws/eks/aws-load-balancer-controller
  tag: v3.5.0
replicaCount: 2
podDisruptionBudget:
  maxUnavailable: 1
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
topologySpreadConstraints:
- maxSkew: 1
  topologyKey: kubernetes.io/hostname
  whenUnsatisfiable: DoNotSchedule
  labelSelector:
    matchLabels:
      app.kubernetes.io/name: aws-load-balancer-controller
- maxSkew: 1
  topologyKey: topology.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels:
      app.kubernetes.io/name: aws-load-balancer-controller
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    cpu: '1'
    memory: 512Mi
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
    - ALL
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
serviceAccount:
  name: aws-load-balancer-controller
clusterName: hub
region: eu-central-1
vpcTags:
  Name: sightline-hub
defaultTags:
  env: hub
  team: platform
defaultTargetType: ip
defaultLoadBalancerScheme: internal
defaultSSLPolicy: ELBSecurityPolicy-TLS13-1-2-2021-06
ingressClass: alb
ingressClassConfig:
  default: true
disableIngressClassAnnotation: true
disableIngressGroupNameAnnotation: true
enableBackendSecurityGroup: false
enableShield: false
enableWaf: false
enableWafv2: false
controllerConfig:
  featureGates:
    ALBGatewayAPI: false
    NLBGatewayAPI: false
webhookBindPort: 9443
enableCertManager: true
enableServiceMutatorWebhook: false
