# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: storefront
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: storefront
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: storefront
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-storefront
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/storefront.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: catalog
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: catalog
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-catalog
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-inject-template-database-url: postgresql+psycopg://catalog:{{ with secret "secret/data/nonprod/shop/postgres/catalog" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@postgres:5432/catalog
        vault.hashicorp.com/error-on-missing-key-database-url: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/catalog.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cart
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: cart
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: cart
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-cart
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-inject-template-database-url: postgresql+psycopg://cart:{{ with secret "secret/data/nonprod/shop/postgres/cart" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@postgres:5432/cart
        vault.hashicorp.com/error-on-missing-key-database-url: 'true'
        vault.hashicorp.com/agent-inject-template-redis-url: redis://cart:{{ with secret "secret/data/nonprod/shop/redis/cart" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@redis:6379/0
        vault.hashicorp.com/error-on-missing-key-redis-url: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/cart.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: orders
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: orders
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-orders
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-inject-template-database-url: postgresql+psycopg://orders:{{ with secret "secret/data/nonprod/shop/postgres/orders" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@postgres:5432/orders
        vault.hashicorp.com/error-on-missing-key-database-url: 'true'
        vault.hashicorp.com/agent-inject-template-redis-url: redis://orders:{{ with secret "secret/data/nonprod/shop/redis/orders" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@redis:6379/0
        vault.hashicorp.com/error-on-missing-key-redis-url: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/orders.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: payments
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: payments
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-payments
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-inject-template-database-url: postgresql+psycopg://payments:{{ with secret "secret/data/nonprod/shop/postgres/payments" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@postgres:5432/payments
        vault.hashicorp.com/error-on-missing-key-database-url: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/payments.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fulfilment
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: fulfilment
    tags.datadoghq.com/version: 0.1.0
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: fulfilment
        tags.datadoghq.com/version: 0.1.0
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-fulfilment
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-traffic-key: '{{ with secret "secret/data/nonprod/shop/traffic" }}{{ .Data.data.key }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-traffic-key: 'true'
        vault.hashicorp.com/agent-inject-template-database-url: postgresql+psycopg://fulfilment:{{ with secret "secret/data/nonprod/shop/postgres/fulfilment" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@postgres:5432/fulfilment
        vault.hashicorp.com/error-on-missing-key-database-url: 'true'
        vault.hashicorp.com/agent-inject-template-redis-url: redis://fulfilment:{{ with secret "secret/data/nonprod/shop/redis/fulfilment" }}{{ .Data.data.password | urlquery | replaceAll "+" "%20" }}{{ end }}@redis:6379/0
        vault.hashicorp.com/error-on-missing-key-redis-url: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/fulfilment.logs: '[{"source": "python"}]'
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: postgres
    tags.datadoghq.com/version: 17.11-alpine3.23
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: postgres
        tags.datadoghq.com/version: 17.11-alpine3.23
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-postgres
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-catalog: '{{ with secret "secret/data/nonprod/shop/postgres/catalog" }}{{ .Data.data.password }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-catalog: 'true'
        vault.hashicorp.com/agent-inject-template-cart: '{{ with secret "secret/data/nonprod/shop/postgres/cart" }}{{ .Data.data.password }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-cart: 'true'
        vault.hashicorp.com/agent-inject-template-orders: '{{ with secret "secret/data/nonprod/shop/postgres/orders" }}{{ .Data.data.password }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-orders: 'true'
        vault.hashicorp.com/agent-inject-template-payments: '{{ with secret "secret/data/nonprod/shop/postgres/payments" }}{{ .Data.data.password }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-payments: 'true'
        vault.hashicorp.com/agent-inject-template-fulfilment: '{{ with secret "secret/data/nonprod/shop/postgres/fulfilment" }}{{ .Data.data.password }}{{ end }}'
        vault.hashicorp.com/error-on-missing-key-fulfilment: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/postgres.logs: '[{"source": "postgresql"}]'
    spec:
      containers:
      - name: postgres
        env:
        - name: MAX_CONNECTIONS
          value: '330'
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
  namespace: shop
  labels:
    tags.datadoghq.com/env: nonprod
    tags.datadoghq.com/service: redis
    tags.datadoghq.com/version: 7.4.11-alpine3.21
spec:
  template:
    metadata:
      labels:
        tags.datadoghq.com/env: nonprod
        tags.datadoghq.com/service: redis
        tags.datadoghq.com/version: 7.4.11-alpine3.21
      annotations:
        vault.hashicorp.com/agent-inject: 'true'
        vault.hashicorp.com/agent-init-first: 'true'
        vault.hashicorp.com/agent-service-account-token-volume-name: vault-token
        vault.hashicorp.com/auth-path: auth/kubernetes/nonprod
        vault.hashicorp.com/role: shop-redis
        vault.hashicorp.com/preserve-secret-case: 'true'
        vault.hashicorp.com/agent-requests-cpu: 25m
        vault.hashicorp.com/agent-requests-mem: 64Mi
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-limits-mem: 128Mi
        vault.hashicorp.com/agent-inject-template-users.acl: |
          user default off ~* +@all
          user probe on nopass +ping
          user cart on #{{ with secret "secret/data/nonprod/shop/redis/cart" }}{{ .Data.data.password | sha256Hex }}{{ end }} ~* +@stream +@connection -@dangerous
          user orders on #{{ with secret "secret/data/nonprod/shop/redis/orders" }}{{ .Data.data.password | sha256Hex }}{{ end }} ~* +@stream +@connection -@dangerous
          user fulfilment on #{{ with secret "secret/data/nonprod/shop/redis/fulfilment" }}{{ .Data.data.password | sha256Hex }}{{ end }} ~* +@stream +@connection -@dangerous
        vault.hashicorp.com/error-on-missing-key-users.acl: 'true'
        vault.hashicorp.com/agent-pre-populate-only: 'true'
        ad.datadoghq.com/redis.logs: '[{"source": "redis"}]'
