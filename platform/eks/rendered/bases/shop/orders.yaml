---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/name: orders
    app.kubernetes.io/part-of: shop
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/name: orders
    app.kubernetes.io/part-of: shop
spec:
  selector:
    app.kubernetes.io/name: orders
  ports:
  - name: http
    port: 4303
    targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/name: orders
    app.kubernetes.io/part-of: shop
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: orders
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: orders
        app.kubernetes.io/part-of: shop
        tags.datadoghq.com/service: orders
        admission.datadoghq.com/enabled: 'false'
    spec:
      serviceAccountName: orders
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 25
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: orders
        matchLabelKeys:
        - pod-template-hash
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: orders
        matchLabelKeys:
        - pod-template-hash
      containers:
      - name: orders
        image: sightline-orders
        ports:
        - name: http
          containerPort: 4303
        env:
        - name: SIGHTLINE_HOST
          value: 0.0.0.0
        - name: SIGHTLINE_PORT
          value: '4303'
        - name: SIGHTLINE_DATA
          value: /tmp
        - name: SIGHTLINE_CART_URL
          value: http://cart:4302
        - name: SIGHTLINE_PAYMENTS_URL
          value: http://payments:4304
        - name: SIGHTLINE_TRAFFIC_KEY_FILE
          value: /vault/secrets/traffic-key
        - name: SIGHTLINE_DATABASE_URL_FILE
          value: /vault/secrets/database-url
        - name: SIGHTLINE_REDIS_URL_FILE
          value: /vault/secrets/redis-url
        - name: SIGHTLINE_TELEMETRY
          value: ddtrace
        - name: OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE
          value: delta
        - name: SIGHTLINE_KPI_HOST
          value: shop
        - name: DD_TRACE_AGENT_URL
          value: unix:///var/run/datadog/apm.socket
        - name: DD_DOGSTATSD_URL
          value: unix:///var/run/datadog/dsd.socket
        - name: DD_ENV
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['tags.datadoghq.com/env']
        - name: DD_SERVICE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['tags.datadoghq.com/service']
        - name: DD_VERSION
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['tags.datadoghq.com/version']
        startupProbe:
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 150
        readinessProbe:
          httpGet:
            path: /readyz
            port: http
          periodSeconds: 5
          timeoutSeconds: 3
          failureThreshold: 3
        livenessProbe:
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        resources:
          requests:
            cpu: 100m
            memory: 256Mi
          limits:
            cpu: '1'
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: datadog
          mountPath: /var/run/datadog
          readOnly: true
        lifecycle:
          preStop:
            sleep:
              seconds: 5
      volumes:
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
      - name: datadog
        csi:
          driver: k8s.csi.datadoghq.com
          readOnly: true
          volumeAttributes:
            type: APMSocketDirectory
      - name: vault-token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              expirationSeconds: 600
              path: token
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/name: orders
    app.kubernetes.io/part-of: shop
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: orders
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
