---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: postgres
  namespace: shop
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: shop
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
  namespace: shop
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: shop
spec:
  selector:
    app.kubernetes.io/name: postgres
  ports:
  - name: postgres
    port: 5432
    targetPort: postgres
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  namespace: shop
  labels:
    app.kubernetes.io/name: postgres
    app.kubernetes.io/part-of: shop
spec:
  replicas: 1
  serviceName: postgres
  selector:
    matchLabels:
      app.kubernetes.io/name: postgres
  template:
    metadata:
      labels:
        app.kubernetes.io/name: postgres
        app.kubernetes.io/part-of: shop
        tags.datadoghq.com/service: postgres
        admission.datadoghq.com/enabled: 'false'
    spec:
      serviceAccountName: postgres
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 70
        runAsGroup: 70
        fsGroup: 70
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      initContainers:
      - name: prepare
        command:
        - sh
        - -c
        - |
          set -eu
          if [ ! -d "$PGDATA" ]; then
            rm -rf "$PGDATA.new"
            initdb --pgdata="$PGDATA.new" --username=postgres --encoding=UTF8 --data-checksums --auth=reject
            mv "$PGDATA.new" "$PGDATA"
          fi
          chmod 700 "$PGDATA"
          rm -f "$PGDATA/postmaster.pid"
          printf '%s\n' 'local all postgres trust' 'host sameuser all all scram-sha-256' > "$PGDATA/pg_hba.conf"
          pg_ctl start --timeout=600 --options="-c listen_addresses= -c log_min_error_statement=panic -k $PGHOST"
          for service in "$@"; do
            psql --quiet --set=ON_ERROR_STOP=1 --set=name="$service" --set=file="$PASSWORDS/$service" <<'SQL'
          \set password `cat :'file'`
          SELECT format('CREATE ROLE %I LOGIN', :'name') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'name') \gexec
          SELECT format('CREATE DATABASE %1$I OWNER %1$I', :'name')
            WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
          ALTER ROLE :"name" PASSWORD :'password';
          SQL
          done
          pg_ctl stop --timeout=600
        - prepare
        - catalog
        - cart
        - orders
        - payments
        - fulfilment
        env:
        - name: PGDATA
          value: /var/lib/postgresql/data/cluster
        - name: PGHOST
          value: /var/run/postgresql
        - name: PGUSER
          value: postgres
        - name: PASSWORDS
          value: /vault/secrets
        image: postgres
        resources:
          requests:
            cpu: 250m
            memory: 1Gi
          limits:
            cpu: '1'
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: data
          mountPath: /var/lib/postgresql/data
        - name: sockets
          mountPath: /var/run/postgresql
      containers:
      - name: postgres
        command:
        - postgres
        - --listen_addresses=*
        - --unix_socket_directories=$(PGHOST)
        - --max_connections=$(MAX_CONNECTIONS)
        env:
        - name: PGDATA
          value: /var/lib/postgresql/data/cluster
        - name: PGHOST
          value: /var/run/postgresql
        - name: PGUSER
          value: postgres
        - name: MAX_CONNECTIONS
          value: '330'
        ports:
        - name: postgres
          containerPort: 5432
        startupProbe:
          exec:
            command:
            - pg_isready
            - --quiet
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 150
        readinessProbe:
          exec:
            command:
            - pg_isready
            - --quiet
          periodSeconds: 5
          timeoutSeconds: 3
          failureThreshold: 3
        livenessProbe:
          exec:
            command:
            - pg_isready
            - --quiet
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        image: postgres
        resources:
          requests:
            cpu: 250m
            memory: 1Gi
          limits:
            cpu: '1'
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: data
          mountPath: /var/lib/postgresql/data
        - name: sockets
          mountPath: /var/run/postgresql
      volumes:
      - name: sockets
        emptyDir:
          sizeLimit: 1Mi
      - name: vault-token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              expirationSeconds: 600
              path: token
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOncePod
      storageClassName: gp3-encrypted
      resources:
        requests:
          storage: 20Gi
