# The format is in ../changing.py. tests/checks/eks.md has one more change for each code.
- change: No template
  caught: EKS200
  write: null
- change: A template that is a list
  caught: EKS200
  write: '[]'
- change: No network policies for the shop
  caught: EKS200
  file: prod/kubernetes/network-policies/manifests/shop.yaml
  write: '# none

    '
- change: A base from the internet
  caught: EKS200
  file: prod/kubernetes/shop/manifests/kustomization.yaml
  set: {resources +: 'https://git.example.com/other'}
- change: A generated Secret
  caught: EKS200
  file: prod/kubernetes/shop/manifests/kustomization.yaml
  set: {secretGenerator: [{name: key, literals: [key=value]}]}
- change: An API that was removed
  caught: EKS204
  file: bases/shop/orders.yaml
  in: PodDisruptionBudget/orders
  set: {apiVersion: policy/v1beta1}
- change: A suppression of a Pod Security Standard
  caught: EKS205
  file: bases/shop/orders.yaml
  in: Deployment/orders
  set: {metadata annotations sightline/suppress-PSS002: needed}
- change: No node pool
  caught: EKS206
  file: prod/kubernetes/karpenter/manifests/nodes.yaml
  in: NodePool/default
  delete: ['']
- change: The shop in kube-system
  caught: EKS206
  file: prod/kubernetes/shop/manifests/kustomization.yaml
  set: {namespace: kube-system}
- change: The standard of an old version
  caught: EKS207
  file: prod/kubernetes/namespaces/manifests/shop.yaml
  set: {metadata labels pod-security.kubernetes.io/enforce-version: v1.0}
- change: The injector serves its own namespace
  caught: EKS207
  file: prod/kubernetes/namespaces/manifests/vault-injector.yaml
  set: {metadata labels sightline.dev/vault-injection: enabled}
- change: The chart's own image
  caught: EKS211
  file: prod/kubernetes/metrics-server/values.yaml
  delete: [image]
- change: An image of another registry
  caught: EKS211
  file: prod/kubernetes/shop/manifests/kustomization.yaml
  set: {images 0 newName: docker.io/other/storefront}
- change: A made-up digest
  caught: EKS211
  file: prod/kubernetes/shop/manifests/kustomization.yaml
  set: {images 0 digest: 'sha256:0000000000000000000000000000000000000000000000000000000000000000'}
- change: The node's files in a chart
  caught: EKS212
  file: prod/kubernetes/velero/values.yaml
  set: {extraVolumes: [{name: root, hostPath: {path: /}}]}
- change: An injector as root
  caught: EKS212
  file: prod/kubernetes/vault-injector/values.yaml
  set: {injector securityContext pod runAsUser: 0}
- change: A privileged Datadog agent
  caught: EKS212
  file: prod/kubernetes/datadog/manifests/agent.yaml
  set: {spec override nodeAgent containers agent securityContext privileged: true}
- change: Argo CD's server reads all secrets
  caught: EKS213
  file: hub/kubernetes/argocd/values.yaml
  set: {server clusterRoleRules rules 0 resources +: secrets}
- change: Argo CD without TLS
  caught: EKS214
  file: hub/kubernetes/argocd/values.yaml
  set: {configs params server.insecure: true}
- change: Datadog trusts any kubelet
  caught: EKS214
  file: prod/kubernetes/datadog/manifests/agent.yaml
  set: {spec global kubelet tlsVerify: false}
- change: A pod trusts any Vault
  caught: EKS214
  file: prod/kubernetes/shop/manifests/patches.yaml
  in: Deployment/orders
  set: {spec template metadata annotations vault.hashicorp.com/tls-skip-verify: 'true'}
- change: The agent trusts any principal
  caught: EKS214
  file: prod/kubernetes/argocd-agent/manifests/agent.yaml
  in: Deployment/argocd-agent-agent
  set: {spec template spec containers 0 args +: --insecure-tls}
- change: A password in a variable
  caught: EKS215
  file: bases/shop/orders.yaml
  in: Deployment/orders
  set: {spec template spec containers 0 env +: {name: DATABASE, value: 'postgresql://orders:example@postgres/orders'}}
- change: A role by IRSA
  caught: EKS215
  file: prod/kubernetes/velero/values.yaml
  set: {serviceAccount server annotations eks.amazonaws.com/role-arn: 'arn:aws:iam::333333333333:role/deploy'}
- change: Vault on the internet
  caught: EKS216
  file: hub/kubernetes/vault/values.yaml
  set: {loadBalancer annotations service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing}
- change: A load balancer for payments
  caught: EKS216
  file: bases/shop/payments.yaml
  in: Service/payments
  set: {spec type: LoadBalancer}
- change: A load balancer for Argo CD
  caught: EKS216
  file: hub/kubernetes/argocd/values.yaml
  set: {server service type: LoadBalancer}
- change: Nonprod's shop on the internet
  caught: EKS216
  file: nonprod/kubernetes/shop/manifests/ingress.yaml
  set: {metadata annotations alb.ingress.kubernetes.io/scheme: internet-facing}
- change: No policy admits the injector's webhook
  caught: EKS217
  file: prod/kubernetes/network-policies/manifests/vault-injector.yaml
  in: NetworkPolicy/allow-vault-injector
  delete: [spec ingress]
- change: No disruption budget
  caught: EKS218
  file: bases/shop/orders.yaml
  in: PodDisruptionBudget/orders
  delete: ['']
- change: The shop on the system nodes
  caught: EKS218
  file: bases/shop/cart.yaml
  in: Deployment/cart
  set: {spec template spec tolerations: [{operator: Exists}]}
- change: No version tag
  caught: EKS219
  file: prod/kubernetes/shop/manifests/patches.yaml
  in: Deployment/cart
  delete: [spec template metadata labels tags.datadoghq.com/version]
- change: The injector sees all namespaces
  caught: EKS220
  file: prod/kubernetes/vault-injector/values.yaml
  delete: [injector webhook namespaceSelector]
- change: The injector without TLS by default
  caught: EKS220
  file: prod/kubernetes/vault-injector/values.yaml
  delete: [global tlsDisable]
- change: Vault over HTTP
  caught: EKS220
  file: prod/kubernetes/vault-injector/values.yaml
  replace: ['https://vault', 'http://vault']
- change: Nonprod reads prod's secrets
  caught: EKS221
  file: nonprod/kubernetes/shop/manifests/patches.yaml
  replace: [secret/data/nonprod/, secret/data/prod/]
- change: A token for the API server
  caught: EKS221
  file: bases/shop/orders.yaml
  in: Deployment/orders
  delete: [spec template spec volumes name=vault-token projected sources 0 serviceAccountToken audience]
- change: A short key
  caught: EKS222
  file: hub/kubernetes/argocd-agent/manifests/certificates.yaml
  set: {spec privateKey size: 1024}
- change: Telemetry to another site
  caught: EKS223
  file: prod/kubernetes/datadog/manifests/agent.yaml
  set: {spec global site: datadog.example.com}
- change: No logs
  caught: EKS223
  file: prod/kubernetes/datadog/manifests/agent.yaml
  set: {spec features logCollection enabled: false}
- change: A foreign repository
  caught: EKS230
  file: prod/kubernetes/projects/manifests/projects.yaml
  set: {spec sourceRepos +: 'https://git.example.com/other.git'}
- change: Nonprod deploys to prod
  caught: EKS230
  file: nonprod/kubernetes/projects/manifests/projects.yaml
  set: {spec destinations 0 name: prod}
- change: The shop creates role bindings
  caught: EKS230
  file: prod/kubernetes/projects/manifests/projects.yaml
  in: AppProject/prod-shop
  set: {spec namespaceResourceWhitelist +: {group: rbac.authorization.k8s.io, kind: RoleBinding}}
- change: No sync window
  caught: EKS230
  file: prod/kubernetes/projects/manifests/projects.yaml
  delete: [spec syncWindows]
- change: Prod's sources follow main
  caught: EKS231
  file: hub/kubernetes/gitops/manifests/environment-prod.yaml
  replace: ['"v0.1.0")', '"main")']
- change: A chart of another repository
  caught: EKS231
  file: prod/kubernetes/velero/application.json
  set: {sources 0 repoURL: 'https://charts.example.com'}
- change: Values beside the checked file
  caught: EKS231
  file: prod/kubernetes/vault-injector/application.json
  set: {sources 0 helm valuesObject global tlsDisable: true}
- change: RollingSync
  caught: EKS232
  file: hub/kubernetes/gitops/manifests/environment-prod.yaml
  in: ApplicationSet/prod
  set: {spec strategy type: RollingSync}
- change: Changes to policies are ignored
  caught: EKS232
  file: prod/kubernetes/network-policies/application.json
  set: {ignoreDifferences +: {kind: NetworkPolicy, jsonPointers: [/spec]}}
- change: An autonomous agent
  caught: EKS233
  file: prod/kubernetes/argocd-agent/manifests/agent.yaml
  in: Deployment/argocd-agent-agent
  set: {spec template spec containers 0 args +: --agent-mode=autonomous}
- change: Any subject is an agent
  caught: EKS233
  file: hub/kubernetes/argocd-agent/manifests/principal.yaml
  replace: [(nonprod|prod), (.*)]
- change: The user admin in prod
  caught: EKS234
  file: prod/kubernetes/argocd/values.yaml
  delete: [configs cm admin.enabled]
- change: Everyone administers Argo CD
  caught: EKS234
  file: hub/kubernetes/argocd/values.yaml
  set: {configs rbac policy.default: 'role:admin'}
- change: The latest AMI
  caught: EKS240
  file: prod/kubernetes/karpenter/manifests/nodes.yaml
  set: {spec amiSelectorTerms 0 alias: al2023@latest}
- change: Nodes without a limit
  caught: EKS240
  file: prod/kubernetes/karpenter/manifests/nodes.yaml
  in: NodePool/default
  delete: [spec limits]
- change: All nodes at once
  caught: EKS240
  file: prod/kubernetes/karpenter/manifests/nodes.yaml
  in: NodePool/default
  set: {spec disruption budgets 0 nodes: 100%}
- change: No backups
  caught: EKS241
  file: prod/kubernetes/velero/values.yaml
  delete: [schedules]
- change: A backup a year
  caught: EKS241
  file: prod/kubernetes/velero/values.yaml
  set: {schedules daily schedule: 0 2 1 1 *}
- change: Karpenter without its queue
  caught: EKS242
  file: prod/kubernetes/karpenter/values.yaml
  delete: [settings interruptionQueue]
- change: The node's files in the shop
  caught: PSS
  file: bases/shop/orders.yaml
  in: Deployment/orders
  set: {spec template spec volumes +: {name: root, hostPath: {path: /}}}
- change: A privileged container by a patch
  caught: PSS
  file: prod/kubernetes/shop/manifests/patches.yaml
  in: Deployment/orders
  set: {spec template spec containers: [{name: orders, securityContext: {privileged: true}}]}
- change: The node's processes
  caught: PSS
  file: bases/shop/cart.yaml
  in: Deployment/cart
  set: {spec template spec hostPID: true}
- change: No limit for memory
  caught: KUBE011
  file: bases/shop/cart.yaml
  in: Deployment/cart
  delete: [spec template spec containers 0 resources limits]
- change: A Secret in Git
  caught: KUBE022
  file: prod/kubernetes/datadog/manifests/vault-ca.yaml
  add: {apiVersion: v1, kind: Secret, metadata: {name: key, namespace: datadog}, stringData: {key: example}}
- change: A role for everything
  caught: KUBE020
  file: prod/kubernetes/argocd-agent/manifests/agent.yaml
  in: ClusterRole/argocd-agent-agent
  set: {rules 0 verbs: ['*']}
- change: No default deny
  caught: FLOW002
  file: prod/kubernetes/network-policies/manifests/shop.yaml
  in: NetworkPolicy/default-deny
  delete: ['']
- change: Anyone reaches payments
  caught: FLOW002
  file: prod/kubernetes/network-policies/manifests/shop.yaml
  in: NetworkPolicy/allow-shop-payments
  delete: [spec ingress 0 from]
- change: Orders cannot reach payments
  caught: FLOW001
  file: prod/kubernetes/network-policies/manifests/shop.yaml
  in: NetworkPolicy/allow-shop-payments
  delete: [spec ingress]
- change: Vault without TLS
  caught: VLT
  file: hub/kubernetes/vault/values.yaml
  set: {servers 0 configuration listener tcp tls_disable: true}
- change: A pod in the privileged namespace
  caught: EKS206
  file: prod/kubernetes/datadog/manifests/vault-ca.yaml
  add: {apiVersion: v1, kind: Pod, metadata: {name: shell, namespace: datadog}, spec: {containers: [{name: shell}]}}
- change: An Application that is a list
  caught: EKS200
  file: prod/kubernetes/velero/application.json
  write: '[]'
- change: All of Vault may be evicted at once
  caught: EKS202
  file: hub/kubernetes/vault/values.yaml
  set: {maxUnavailable: 3}
- change: PostgreSQL trusts every client
  caught: EKS216
  file: bases/shop/postgres.yaml
  replace: [host sameuser all all scram-sha-256, host all all all trust]
- change: Redis's user for probes may do everything
  caught: EKS216
  file: prod/kubernetes/shop/manifests/patches.yaml
  replace: [nopass +ping, nopass +@all]
- change: The node's files for an added pod of the privileged namespace
  caught: PSS
  file: prod/kubernetes/datadog/manifests/vault-ca.yaml
  add:
    apiVersion: v1
    kind: Pod
    metadata: {name: shell, namespace: datadog}
    spec: {containers: [{name: shell}], volumes: [{name: root, hostPath: {path: /}}]}
- change: Every branch may sign for prod
  caught: EKS243
  file: prod/kubernetes/image-policies/manifests/policies.yaml
  replace: [refs/tags/v, refs/heads/]
- change: An image without a rule only gives a warning in prod
  caught: EKS243
  file: prod/kubernetes/image-policies/manifests/policies.yaml
  in: ValidatingAdmissionPolicyBinding/sightline-images-known-enforce
  set: {spec validationActions: [Warn]}
- change: Kyverno checks no pod of a ReplicaSet
  caught: EKS243
  file: prod/kubernetes/kyverno/values.yaml
  set: {config excludeGroups: ["system:serviceaccounts:kube-system"]}
- change: Kyverno has one pod
  caught: EKS218
  file: prod/kubernetes/kyverno/values.yaml
  set: {admissionController replicas: 1}
