# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: argocd-agent-principal
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-principal
    app.kubernetes.io/part-of: argocd
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-agent-principal
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-principal
    app.kubernetes.io/part-of: argocd
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: argocd-agent-principal
  template:
    metadata:
      labels:
        app.kubernetes.io/name: argocd-agent-principal
        app.kubernetes.io/part-of: argocd
    spec:
      serviceAccountName: argocd-agent-principal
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
      - name: argocd-agent-principal
        image: quay.io/argoprojlabs/argocd-agent:v0.9.0
        command:
        - sh
        - -c
        - sha256sum /tls/*/* >/run/tls/loaded && exec "$0" "$@"
        args:
        - argocd-agent
        - principal
        - --namespace=argocd
        - --allowed-namespaces=argocd
        - --destination-based-mapping=true
        - --label-selector=sightline.dev/argocd-agent=true
        - --listen-host=0.0.0.0
        - --listen-port=8443
        - --auth=mtls:subject:^CN=(nonprod|prod),OU=argocd-agent$
        - --require-client-certs=true
        - --client-cert-subject-match=true
        - --tls-min-version=tls1.3
        - --tls-cert=/tls/grpc/tls.crt
        - --tls-key=/tls/grpc/tls.key
        - --root-ca-path=/tls/grpc/ca.crt
        - --jwt-key=/tls/jwt/tls.key
        - --keepalive-min-interval=20s
        - --resource-proxy-cert-path=/tls/resource-proxy/tls.crt
        - --resource-proxy-key-path=/tls/resource-proxy/tls.key
        - --resource-proxy-ca-path=/tls/resource-proxy/ca.crt
        - --redis-server-address=argocd-redis:6379
        - --redis-tls-enabled=true
        - --redis-ca-path=/tls/redis-proxy/ca.crt
        - --redis-proxy-server-tls-cert=/tls/redis-proxy/tls.crt
        - --redis-proxy-server-tls-key=/tls/redis-proxy/tls.key
        - --metrics-port=8000
        - --healthz-port=8003
        - --log-format=json
        env:
        - name: REDIS_PASSWORD
          valueFrom:
            secretKeyRef:
              name: argocd-redis
              key: redis-password
        ports:
        - name: grpc
          containerPort: 8443
        - name: resource-proxy
          containerPort: 9090
        - name: redis-proxy
          containerPort: 6379
        - name: metrics
          containerPort: 8000
        - name: healthz
          containerPort: 8003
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
        - name: grpc
          mountPath: /tls/grpc
          readOnly: true
        - name: resource-proxy
          mountPath: /tls/resource-proxy
          readOnly: true
        - name: redis-proxy
          mountPath: /tls/redis-proxy
          readOnly: true
        - name: jwt
          mountPath: /tls/jwt
          readOnly: true
        - name: checksums
          mountPath: /run/tls
      volumes:
      - name: grpc
        secret:
          secretName: argocd-agent-principal-tls
          defaultMode: 288
      - name: resource-proxy
        secret:
          secretName: argocd-agent-resource-proxy-tls
          defaultMode: 288
      - name: redis-proxy
        secret:
          secretName: argocd-redis-proxy-tls
          defaultMode: 288
      - name: jwt
        secret:
          secretName: argocd-agent-jwt
          defaultMode: 288
      - name: checksums
        emptyDir:
          sizeLimit: 1Mi
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: argocd-agent-principal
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
  name: argocd-agent-principal
  namespace: argocd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: argocd-agent-principal
subjects:
- kind: ServiceAccount
  name: argocd-agent-principal
  namespace: argocd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: argocd-agent-principal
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: argocd-agent-principal
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: argocd-agent-principal
subjects:
- kind: ServiceAccount
  name: argocd-agent-principal
  namespace: argocd
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-agent-principal
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-principal
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-scheme: internal
    service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
    service.beta.kubernetes.io/aws-load-balancer-subnets: sightline-hub-hub-services-eu-central-1a,sightline-hub-hub-services-eu-central-1b,sightline-hub-hub-services-eu-central-1c
    service.beta.kubernetes.io/aws-load-balancer-private-ipv4-addresses: 10.0.224.5,10.0.224.37,10.0.224.69
    service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
    service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: preserve_client_ip.enabled=false
    service.beta.kubernetes.io/aws-load-balancer-security-groups: sightline-hub-argocd-agent
    service.beta.kubernetes.io/aws-load-balancer-manage-backend-security-group-rules: 'false'
spec:
  selector:
    app.kubernetes.io/name: argocd-agent-principal
  ports:
  - name: grpc
    port: 8443
    targetPort: 8443
  type: LoadBalancer
  loadBalancerClass: service.k8s.aws/nlb
  allocateLoadBalancerNodePorts: false
  loadBalancerSourceRanges:
  - 10.1.0.0/18
  - 10.1.64.0/18
  - 10.1.128.0/18
  - 10.2.0.0/18
  - 10.2.64.0/18
  - 10.2.128.0/18
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-agent-resource-proxy
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-principal
spec:
  selector:
    app.kubernetes.io/name: argocd-agent-principal
  ports:
  - name: resource-proxy
    port: 9090
    targetPort: 9090
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-agent-redis-proxy
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-agent-principal
spec:
  selector:
    app.kubernetes.io/name: argocd-agent-principal
  ports:
  - name: redis-proxy
    port: 6379
    targetPort: 6379
