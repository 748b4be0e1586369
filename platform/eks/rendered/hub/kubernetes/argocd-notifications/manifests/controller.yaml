# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: argocd-notifications
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-notifications
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: argocd-notifications
  namespace: argocd
rules:
- apiGroups:
  - argoproj.io
  resources:
  - applications
  verbs:
  - get
  - list
  - watch
  - patch
- apiGroups:
  - argoproj.io
  resources:
  - appprojects
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ''
  resources:
  - configmaps
  - secrets
  verbs:
  - get
  - list
  - watch
  resourceNames:
  - argocd-notifications
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: argocd-notifications
  namespace: argocd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: argocd-notifications
subjects:
- kind: ServiceAccount
  name: argocd-notifications
  namespace: argocd
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-notifications
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-notifications
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: argocd-notifications
  template:
    metadata:
      labels:
        app.kubernetes.io/name: argocd-notifications
      annotations:
        ad.datadoghq.com/argocd-notifications.checks: '{"argocd": {"instances": [{"notifications_controller_endpoint": "http://%%host%%:9001/metrics", "tags": ["kube_cluster_name:hub"]}]}}'
    spec:
      serviceAccountName: argocd-notifications
      automountServiceAccountToken: true
      enableServiceLinks: false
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
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: argocd-notifications
        image: quay.io/argoproj/argocd:v3.4.7
        args:
        - /usr/local/bin/argocd-notifications
        - --config-map-name=argocd-notifications
        - --secret-name=argocd-notifications
        - --metrics-port=9001
        - --loglevel=warn
        ports:
        - name: metrics
          containerPort: 9001
        readinessProbe:
          tcpSocket:
            port: 9001
        livenessProbe:
          tcpSocket:
            port: 9001
          initialDelaySeconds: 30
        resources:
          requests:
            cpu: 10m
            memory: 64Mi
          limits:
            cpu: '1'
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
