# Rendered by `sightline eks render`: edit the specs instead.
apiVersion: datadoghq.com/v2alpha1
kind: DatadogAgent
metadata:
  name: datadog
  namespace: datadog
  annotations:
    agent.datadoghq.com/cluster-provider: eks-ec2-use-hostname-from-file
    agent.datadoghq.com/fine-grained-kubelet-authorization-enabled: 'true'
    argocd.argoproj.io/sync-options: SkipDryRunOnMissingResource=true
spec:
  global:
    clusterName: nonprod
    site: datadoghq.eu
    tags:
    - env:nonprod
    - region:eu-central-1
    nodeLabelsAsTags:
      topology.kubernetes.io/zone: availability-zone
    credentials:
      apiKey: ENC[vault://secret/data/nonprod/datadog#/data/api_key]
    secretBackend:
      type: hashicorp.vault
      config:
        vault_address: https://vault.platform.internal:8200
        vault_tls_config:
          ca_cert: /etc/vault-ca/ca.crt
        vault_session:
          vault_auth_type: kubernetes
          vault_kubernetes_role: datadog-agent
          vault_kubernetes_mount_path: auth/kubernetes/nonprod/login
          vault_kubernetes_jwt_path: /var/run/secrets/vault/token
      refreshInterval: 3600
    kubelet:
      tlsVerify: true
    csi:
      enabled: true
      autoManage: false
    localService:
      nameOverride: datadog-agent
    networkPolicy:
      create: false
    env:
    - name: DD_CLOUD_PROVIDER_METADATA
      value: '[]'
  features:
    apm:
      enabled: true
      unixDomainSocketConfig:
        enabled: true
        path: /var/run/datadog/apm.socket
      hostPortConfig:
        enabled: false
      instrumentation:
        enabled: false
    dogstatsd:
      unixDomainSocketConfig:
        enabled: true
        path: /var/run/datadog/dsd.socket
      hostPortConfig:
        enabled: false
      nonLocalTraffic: true
      originDetectionEnabled: false
    otlp:
      receiver:
        protocols:
          grpc:
            enabled: true
            endpoint: 0.0.0.0:4317
            hostPortConfig:
              enabled: false
          http:
            enabled: true
            endpoint: 0.0.0.0:4318
            hostPortConfig:
              enabled: false
    logCollection:
      enabled: true
      containerCollectAll: true
    clusterChecks:
      enabled: true
      useClusterChecksRunners: true
    kubeStateMetricsCore:
      enabled: true
    eventCollection:
      collectKubernetesEvents: true
    orchestratorExplorer:
      enabled: true
      scrubContainers: true
    admissionController:
      enabled: true
      failurePolicy: Ignore
      mutateUnlabelled: false
      agentCommunicationMode: csi
      validation:
        enabled: false
    controlPlaneMonitoring:
      enabled: false
    remoteConfiguration:
      enabled: false
    processDiscovery:
      enabled: false
    serviceDiscovery:
      enabled: false
    asm:
      iast:
        enabled: false
      sca:
        enabled: false
      threats:
        enabled: false
    cspm:
      enabled: false
    cws:
      enabled: false
    dynamicInstrumentation:
      enabled: false
    gpu:
      enabled: false
    liveProcessCollection:
      enabled: false
    npm:
      enabled: false
    prometheusScrape:
      enabled: false
    sbom:
      enabled: false
    usm:
      enabled: false
  override:
    nodeAgent:
      image:
        name: registry.datadoghq.com/agent:7.81.2
        tag: 7.81.2
      volumes:
      - name: vault-token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              expirationSeconds: 600
              path: token
      - name: vault-ca
        configMap:
          name: vault-ca
      containers:
        agent:
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              cpu: '1'
              memory: 512Mi
          volumeMounts:
          - name: vault-token
            mountPath: /var/run/secrets/vault
            readOnly: true
          - name: vault-ca
            mountPath: /etc/vault-ca
            readOnly: true
        trace-agent:
          resources:
            requests:
              cpu: 25m
              memory: 64Mi
            limits:
              cpu: '1'
              memory: 256Mi
          volumeMounts:
          - name: vault-token
            mountPath: /var/run/secrets/vault
            readOnly: true
          - name: vault-ca
            mountPath: /etc/vault-ca
            readOnly: true
        init-volume:
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              cpu: '1'
              memory: 128Mi
        init-config:
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              cpu: '1'
              memory: 128Mi
      tolerations:
      - operator: Exists
      priorityClassName: system-node-critical
      env:
      - name: DD_IGNORE_AUTOCONF
        value: kubernetes_state external_dns redisdb
      - name: DD_CONTAINER_EXCLUDE_LOGS
        value: kube_namespace:^datadog$
      extraConfd:
        configDataMap:
          karpenter.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "karpenter" && container.name == "controller" && container.image.reference != ""
            init_config: {}
            instances:
            - openmetrics_endpoint: http://%%host%%:8080/metrics
              extra_metrics:
              - karpenter_nodepools_usage: nodepool_usage
              - karpenter_nodepools_limit: nodepool_limit
              tags:
              - kube_cluster_name:nonprod
          cert_manager.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "cert-manager" && container.name == "cert-manager-controller" && container.image.reference != ""
            init_config: {}
            instances:
            - openmetrics_endpoint: http://%%host%%:9402/metrics
              extra_metrics:
              - certmanager_certificate_renewal_timestamp_seconds:
                  name: certificate.renewal_overdue
                  type: time_elapsed
              rename_labels:
                name: certificate
              tags:
              - kube_cluster_name:nonprod
          velero.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "velero" && container.name == "velero" && container.image.reference != ""
            init_config: {}
            instances:
            - openmetrics_endpoint: http://%%host%%:8085/metrics
              extra_metrics:
              - velero_backup_last_successful_timestamp:
                  name: backup.age
                  type: time_elapsed
              tags:
              - kube_cluster_name:nonprod
          argocd.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "argocd" && container.name == "application-controller" && container.image.reference != ""
            init_config: {}
            instances:
            - app_controller_endpoint: http://%%host%%:8082/metrics
              rename_labels:
                name: application
              tags:
              - kube_cluster_name:nonprod
          openmetrics.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "kube-system" && container.name == "aws-node" && container.image.reference != ""
            init_config: {}
            instances:
            - openmetrics_endpoint: http://%%host%%:61678/metrics
              namespace: awscni
              metrics:
              - awscni_total_ip_addresses: total_ip_addresses
              tags:
              - kube_cluster_name:nonprod
          tls.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "argocd" && container.name == "argocd-redis" && container.image.reference != ""
            init_config: {}
            instances:
            - server: '%%host%%'
              port: 6379
              tls_verify: false
              tls_validate_hostname: false
              tags:
              - kube_cluster_name:nonprod
          kyverno.yaml: |
            cel_selector:
              containers:
              - container.pod.namespace == "kyverno" && container.name == "kyverno" && container.image.reference != ""
            init_config: {}
            instances:
            - openmetrics_endpoint: http://%%host%%:8000/metrics
              extra_metrics:
              - kyverno_image_validating_policy_results: image_policy.results
              - kyverno_info: info
              tags:
              - kube_cluster_name:nonprod
    clusterAgent:
      image:
        name: registry.datadoghq.com/cluster-agent:7.81.2
        tag: 7.81.2
      volumes:
      - name: vault-token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              expirationSeconds: 600
              path: token
      - name: vault-ca
        configMap:
          name: vault-ca
      containers:
        cluster-agent:
          resources:
            requests:
              cpu: 50m
              memory: 192Mi
            limits:
              cpu: '1'
              memory: 512Mi
          volumeMounts:
          - name: vault-token
            mountPath: /var/run/secrets/vault
            readOnly: true
          - name: vault-ca
            mountPath: /etc/vault-ca
            readOnly: true
      replicas: 2
      createPodDisruptionBudget: true
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        labelSelector:
          matchLabels:
            agent.datadoghq.com/component: cluster-agent
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            agent.datadoghq.com/component: cluster-agent
      nodeSelector:
        sightline.dev/node-group: system
      tolerations:
      - key: CriticalAddonsOnly
        operator: Exists
        effect: NoSchedule
      extraConfd:
        configDataMap:
          kube_apiserver_metrics.yaml: |
            advanced_ad_identifiers:
            - kube_endpoints:
                name: kubernetes
                namespace: default
            cluster_check: true
            init_config: {}
            instances:
            - prometheus_url: https://%%host%%:%%port%%/metrics
              bearer_token_auth: true
              ssl_verify: true
              ssl_ca_cert: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
              extra_headers:
                Host: kubernetes.default.svc
              tls_use_host_header: true
              send_distribution_counts_as_monotonic: true
              metrics:
              - apiserver_admission_webhook_request_total: apiserver_admission_webhook_request_total.count
              - apiserver_validating_admission_policy_check_total: validating_admission_policy_checks.count
    clusterChecksRunner:
      image:
        name: registry.datadoghq.com/agent:7.81.2
        tag: 7.81.2
      volumes:
      - name: vault-token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              expirationSeconds: 600
              path: token
      - name: vault-ca
        configMap:
          name: vault-ca
      containers:
        agent:
          resources:
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              cpu: '1'
              memory: 768Mi
          volumeMounts:
          - name: vault-token
            mountPath: /var/run/secrets/vault
            readOnly: true
          - name: vault-ca
            mountPath: /etc/vault-ca
            readOnly: true
        init-config:
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              cpu: '1'
              memory: 128Mi
      replicas: 2
      createPodDisruptionBudget: true
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        labelSelector:
          matchLabels:
            agent.datadoghq.com/component: cluster-checks-runner
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            agent.datadoghq.com/component: cluster-checks-runner
      nodeSelector:
        sightline.dev/node-group: system
      tolerations:
      - key: CriticalAddonsOnly
        operator: Exists
        effect: NoSchedule
