# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: argocd-redis
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-redis
    app.kubernetes.io/part-of: argocd
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-redis
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-redis
    app.kubernetes.io/part-of: argocd
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: argocd-redis
  template:
    metadata:
      labels:
        app.kubernetes.io/name: argocd-redis
        app.kubernetes.io/part-of: argocd
    spec:
      serviceAccountName: argocd-redis
      automountServiceAccountToken: false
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
      - name: argocd-redis
        image: ecr-public.aws.com/docker/library/redis:8.2.3-alpine
        command:
        - sh
        - -c
        - sha256sum /tls/*/* >/run/tls/loaded && exec "$0" "$@"
        args:
        - redis-server
        - --port
        - '0'
        - --tls-port
        - '6379'
        - --tls-cert-file
        - /tls/redis/tls.crt
        - --tls-key-file
        - /tls/redis/tls.key
        - --tls-auth-clients
        - 'no'
        - --requirepass
        - $(REDIS_PASSWORD)
        - --save
        - ''
        - --appendonly
        - 'no'
        - --maxmemory
        - 256mb
        - --maxmemory-policy
        - allkeys-lru
        env:
        - name: REDIS_PASSWORD
          valueFrom:
            secretKeyRef:
              name: argocd-redis
              key: redis-password
        ports:
        - name: redis
          containerPort: 6379
        readinessProbe:
          exec:
            command:
            - sh
            - -c
            - REDISCLI_AUTH="$REDIS_PASSWORD" redis-cli --tls --cacert /tls/redis/ca.crt ping | grep -qx PONG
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
            memory: 384Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: redis
          mountPath: /tls/redis
          readOnly: true
        - name: checksums
          mountPath: /run/tls
      volumes:
      - name: redis
        secret:
          secretName: argocd-redis-tls
          defaultMode: 288
      - name: checksums
        emptyDir:
          sizeLimit: 1Mi
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-redis
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-redis
spec:
  selector:
    app.kubernetes.io/name: argocd-redis
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
