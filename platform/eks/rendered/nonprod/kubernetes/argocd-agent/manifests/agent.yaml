# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: argocd-agent-agent
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-agent
    app.kubernetes.io/part-of: argocd
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-agent-agent
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-agent
    app.kubernetes.io/part-of: argocd
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: argocd-agent-agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: argocd-agent-agent
        app.kubernetes.io/part-of: argocd
    spec:
      serviceAccountName: argocd-agent-agent
      automountServiceAccountToken: true
      enableServiceLinks: false
      priorityClassName: system-cluster-critical
      nodeSelector:
        sightline.dev/node-group: system
      tolerations:
      - key: CriticalAddonsOnly
        operator: Exists
        effect: NoSchedule
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: argocd-agent-agent
        image: quay.io/argoprojlabs/argocd-agent:v0.9.0
        command:
        - sh
        - -c
        - sha256sum /tls/*/* >/run/tls/loaded && exec "$0" "$@"
        args:
        - argocd-agent
        - agent
        - --namespace=argocd
        - --agent-mode=managed
        - --destination-based-mapping=true
        - --label-selector=sightline.dev/argocd-agent=true
        - --source-uid-mismatch-policy=upsert
        - --server-address=argocd-agent.platform.internal
        - --server-port=8443
        - '--creds=mtls:'
        - --tls-min-version=tls1.3
        - --tls-client-cert=/tls/client/tls.crt
        - --tls-client-key=/tls/client/tls.key
        - --root-ca-path=/tls/client/ca.crt
        - --keep-alive-ping-interval=50s
        - --heartbeat-interval=30s
        - --redis-addr=argocd-redis:6379
        - --redis-tls-enabled=true
        - --redis-tls-ca-path=/tls/client/ca.crt
        - --metrics-port=8181
        - --healthz-port=8002
        - --log-format=json
        env:
        - name: REDIS_PASSWORD
          valueFrom:
            secretKeyRef:
              name: argocd-redis
              key: redis-password
        ports:
        - name: metrics
          containerPort: 8181
        - name: healthz
          containerPort: 8002
        readinessProbe:
          httpGet:
            path: /healthz
            port: healthz
          periodSeconds: 10
          timeoutSeconds: 5
        livenessProbe:
          exec:
            command:
            - sha256sum
            - -c
            - /run/tls/loaded
          periodSeconds: 30
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 50m
            memory: 128Mi
          limits:
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: client
          mountPath: /tls/client
          readOnly: true
        - name: checksums
          mountPath: /run/tls
      volumes:
      - name: client
        secret:
          secretName: argocd-agent-client-tls
          defaultMode: 288
      - name: checksums
        emptyDir:
          sizeLimit: 1Mi
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: argocd-agent-agent
  namespace: argocd
rules:
- apiGroups:
  - argoproj.io
  resources:
  - applications
  - appprojects
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
- apiGroups:
  - ''
  resources:
  - configmaps
  - secrets
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
- apiGroups:
  - ''
  resources:
  - events
  verbs:
  - create
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: argocd-agent-agent
  namespace: argocd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: argocd-agent-agent
subjects:
- kind: ServiceAccount
  name: argocd-agent-agent
  namespace: argocd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: argocd-agent-agent
rules:
- apiGroups:
  - argoproj.io
  resources:
  - applications
  - applicationsets
  - appprojects
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ''
  resources:
  - namespaces
  verbs:
  - get
  - list
  - watch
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: argocd-agent-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: argocd-agent-agent
subjects:
- kind: ServiceAccount
  name: argocd-agent-agent
  namespace: argocd
