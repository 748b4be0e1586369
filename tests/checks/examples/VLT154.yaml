apiVersion: apps/v1
kind: StatefulSet
metadata: {name: vault, namespace: vault}
spec:
  serviceName: vault-internal
  replicas: 3
  updateStrategy: {type: OnDelete}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {matchLabels: {app: vault}}
  template:
    metadata: {labels: {app: vault}}
    spec:
      serviceAccountName: vault
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: vault}}}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector: {matchLabels: {app: vault}}
      containers:
        - name: vault
          image: docker.io/hashicorp/vault:2.0.1@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
          command: [vault, server, -config=/vault/config]
          env:
            - {name: VAULT_ADDR, value: "https://127.0.0.1:8200"}
            - {name: VAULT_CACERT, value: /vault/tls/ca.crt}
          livenessProbe:
            httpGet: {path: "/v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204&haunhealthycode=204", port: 8200, scheme: HTTPS}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /vault/data}
            - {name: audit, mountPath: /vault/audit}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: gp3-encrypted, resources: {requests: {storage: 10Gi}}}
    - metadata: {name: audit}
      spec: {accessModes: [ReadWriteOnce], storageClassName: gp3-encrypted, resources: {requests: {storage: 10Gi}}}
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
  podSelector: {matchLabels: {app: vault}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {app: vault}}}]
      ports: [{port: 8200}, {port: 8201}]
    - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}, podSelector: {matchLabels: {app: web}}}]
      ports: [{port: 8200}]
  egress:
    - to: [{podSelector: {matchLabels: {app: vault}}}]
      ports: [{port: 8200}, {port: 8201}]
    - to: [{ipBlock: {cidr: 10.0.255.16/28}}]
      ports: [{port: 443}]
