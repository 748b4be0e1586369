# As another chart than ours would render it.
apiVersion: v1
kind: ConfigMap
metadata: {name: vault, namespace: vault}
data:
  server.hcl: |
    cluster_name  = "vault"
    disable_mlock = true
    listener "tcp" {
      address         = "[::]:8200"
      cluster_address = "[::]:8201"
      tls_cert_file   = "/vault/tls/tls.crt"
      tls_key_file    = "/vault/tls/tls.key"
      tls_min_version = "tls13"
    }
    storage "raft" {
      path = "/vault/data"
      retry_join {
        auto_join             = "provider=k8s namespace=vault label_selector=app=vault"
        auto_join_scheme      = "https"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
        leader_tls_servername = "vault.vault.svc"
      }
    }
    seal "awskms" {
      kms_key_id = "alias/vault-hub-seal"
    }
    telemetry {
      prometheus_retention_time = "24h"
      disable_hostname          = true
    }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vault
  namespace: vault
  annotations: {sightline/suppress-VLT104: The certificate is renewed in the monthly restart (until 2027-12-31)}
spec:
  replicas: 3
  serviceName: vault-internal
  podManagementPolicy: Parallel
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: &labels {app: vault}}
  template:
    metadata: {labels: *labels}
    spec:
      automountServiceAccountToken: false
      serviceAccountName: vault
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, runAsUser: 100, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {labelSelector: {matchLabels: *labels}, topologyKey: kubernetes.io/hostname}
      topologySpreadConstraints:
        - labelSelector: {matchLabels: *labels}
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
      containers:
        - name: server
          image: vault@sha256:0000000000000000000000000000000000000000000000000000000000000001
          command: [vault, server, -config=/vault/config/server.hcl]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: VAULT_RAFT_NODE_ID, value: $(POD)}
            - {name: VAULT_API_ADDR, value: "https://$(POD).vault-internal:8200"}
            - {name: VAULT_CLUSTER_ADDR, value: "https://$(POD).vault-internal:8201"}
          ports: [{containerPort: 8200}, {containerPort: 8201}]
          readinessProbe: {httpGet: {path: "/v1/sys/health?standbyok=true", port: 8200, scheme: HTTPS}}
          resources: {requests: {cpu: 1, memory: 2Gi}, limits: {memory: 2Gi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
          volumeMounts:
            - {name: config, mountPath: /vault/config}
            - {name: tls, mountPath: /vault/tls}
            - {name: data, mountPath: /vault/data}
            - {name: audit, mountPath: /vault/audit}
      volumes:
        - {name: config, configMap: {name: vault}}
        - {name: tls, secret: {secretName: vault-tls}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: &claim {accessModes: [ReadWriteOnce], storageClassName: gp3-encrypted, resources: {requests: {storage: 20Gi}}}
    - metadata: {name: audit}
      spec: *claim
---
apiVersion: v1
kind: Service
metadata: {name: vault-internal, namespace: vault}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: vault}, ports: [{name: api, port: 8200}, {name: cluster, port: 8201}]}
---
apiVersion: v1
kind: Service
metadata: {name: vault, namespace: vault}
spec: {selector: {app: vault}, ports: [{port: 8200}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: vault, namespace: vault}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: vault}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: vault, namespace: vault}
spec:
  podSelector: &servers {matchLabels: {app: vault}}
  policyTypes: [Ingress, Egress]
  ingress:
    - {from: [{podSelector: *servers}], ports: &both [{port: 8200}, {port: 8201}]}
    - {from: [{podSelector: {matchLabels: {app: payments}}}], ports: [{port: 8200}]}
  egress:
    - {to: [{podSelector: *servers}], ports: *both}
    - {to: [{ipBlock: {cidr: 10.0.255.16/28}}], ports: [{port: 443}]}
