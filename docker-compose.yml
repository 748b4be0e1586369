# The sample shop in containers: six services from one Dockerfile, PostgreSQL, Redis and the local backend,
# with SLOs, a dashboard, customers, and a watcher that explains each page. See docs/start/compose.md.
#
#   docker compose up --build                      break the shop at http://127.0.0.1:4280/?key=local#/demo; it is at :4300
#   docker compose --env-file services/datadog.env --profile datadog up      to Datadog, by the vendor's agent (set DD_API_KEY)
#   docker compose --env-file services/collector.env --profile otel up       to the local backend, by a collector
#   docker compose --profile journeys up --build                             with the shop's journeys, around the clock
#   docker compose --profile kafka up --build detector                       the security detector, on the topic `audit` at :9092
#
# Ports are published on loopback only. The agent protocols have no authentication, so the backend needs an explicit flag
# to serve them on the containers' private network.
#
# A service that is built has no `image`: Compose would first try to pull that name, and run whatever its owner publishes.

x-service: &service
  restart: unless-stopped
  mem_limit: 192m
  volumes: ["logs:/var/log/sightline"]
  depends_on:
    postgres: {condition: service_healthy}
    redis: {condition: service_healthy}
    backend: {condition: service_healthy}

x-environment: &environment
  SIGHTLINE_ENV: ${SIGHTLINE_ENV:-compose}
  SIGHTLINE_VERSION: ${SIGHTLINE_VERSION:-0.1.0}
  SIGHTLINE_TELEMETRY: ${SIGHTLINE_TELEMETRY:-otel}
  SIGHTLINE_AGENT_URL: ${SIGHTLINE_AGENT_URL:-http://backend:8126}
  SIGHTLINE_OTLP_URL: ${SIGHTLINE_OTLP_URL:-http://backend:4318}
  SIGHTLINE_DOGSTATSD: ${SIGHTLINE_DOGSTATSD:-udp://backend:8125}
  OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE: ${OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE:-cumulative}
  SIGHTLINE_REDIS_URL: redis://redis:6379/0
  SIGHTLINE_TRAFFIC_KEY: ${SIGHTLINE_TRAFFIC_KEY:-}
  # Only the storefront has a published port, and it has no fault switches.
  SIGHTLINE_ADMIN_TOKEN: ${SIGHTLINE_ADMIN_TOKEN:-shop-faults}
  SIGHTLINE_CATALOG_URL: http://catalog:4301
  SIGHTLINE_CART_URL: http://cart:4302
  SIGHTLINE_ORDERS_URL: http://orders:4303
  SIGHTLINE_PAYMENTS_URL: http://payments:4304
  SIGHTLINE_FULFILMENT_URL: http://fulfilment:4305

x-build: &build
  context: .
  dockerfile: services/Dockerfile
  network: ${BUILD_NETWORK:-default}

x-tool: &tool
  build: {<<: *build, args: {EXTRAS: datadog load, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
  working_dir: /data
  mem_limit: 384m
  healthcheck: {disable: true}

services:
  storefront:
    <<: *service
    build: {<<: *build, args: {SERVICE: storefront, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    ports: ["127.0.0.1:${STOREFRONT_PORT:-4300}:4300"]
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4300"
      SIGHTLINE_LOG_FILE: /var/log/sightline/storefront.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/storefront
    depends_on:
      postgres: {condition: service_healthy}
      redis: {condition: service_healthy}
      backend: {condition: service_healthy}
      catalog: {condition: service_healthy}
      cart: {condition: service_healthy}
      orders: {condition: service_healthy}

  catalog:
    <<: *service
    build: {<<: *build, args: {SERVICE: catalog, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4301"
      SIGHTLINE_LOG_FILE: /var/log/sightline/catalog.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/catalog

  cart:
    <<: *service
    build: {<<: *build, args: {SERVICE: cart, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4302"
      SIGHTLINE_LOG_FILE: /var/log/sightline/cart.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/cart

  orders:
    <<: *service
    build: {<<: *build, args: {SERVICE: orders, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4303"
      SIGHTLINE_LOG_FILE: /var/log/sightline/orders.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/orders

  payments:
    <<: *service
    build: {<<: *build, args: {SERVICE: payments, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4304"
      SIGHTLINE_LOG_FILE: /var/log/sightline/payments.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/payments

  fulfilment:
    <<: *service
    build: {<<: *build, args: {SERVICE: fulfilment, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    environment:
      <<: *environment
      SIGHTLINE_PORT: "4305"
      SIGHTLINE_LOG_FILE: /var/log/sightline/fulfilment.log
      SIGHTLINE_DATABASE_URL: postgresql+psycopg://shop:shop@postgres/fulfilment

  # It holds the backend's address and loopback interface, as the pause container of a pod does. If the backend held them,
  # each of its restarts would leave the containers that share them without a network (docker/compose#10263).
  network:
    <<: *tool
    restart: unless-stopped
    mem_limit: 16m
    init: true
    command: ["sleep", "infinity"]
    networks: {default: {aliases: [backend]}}
    ports: ["127.0.0.1:${CONSOLE_PORT:-4280}:4280"]

  backend:
    build:
      context: .
      dockerfile: platform/local/Dockerfile
      network: ${BUILD_NETWORK:-default}
      args: {BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}
    restart: unless-stopped
    mem_limit: 768m
    # `sightline local serve`, with the shop's history and the page of its faults.
    entrypoint: ["python", "-m", "sightline_demo.playground", "--data", "/data", "--host", "0.0.0.0"]
    command: ["--open-intake", "--tail", "/var/log/sightline/*.log", "--evaluate-every", "5s"]
    network_mode: service:network
    environment:
      <<: *environment
      SIGHTLINE_API_KEY: ${SIGHTLINE_API_KEY:-local}
    volumes: ["logs:/var/log/sightline", "backend:/data"]

  push:
    <<: *tool
    command: ["sh", "-ec", "sightline slo push /specs --project shop; sightline dashboards push --project shop"]
    # Always to the local backend: no DD_* variable comes from the shell. Keys are sent without TLS only to loopback.
    network_mode: service:network
    environment:
      DD_HOST: http://127.0.0.1:4280
      DD_API_KEY: ${SIGHTLINE_API_KEY:-local}
      DD_APP_KEY: ${SIGHTLINE_API_KEY:-local}
    volumes: ["./slo/specs/shop:/specs:ro"]
    depends_on:
      backend: {condition: service_healthy}

  watcher:
    <<: *tool
    build: {<<: *build, args: {EXTRAS: investigate, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    restart: unless-stopped
    command: ["sightline", "investigate", "--watch", "--source", "local", "--event", "--state", "/data/watch",
              "--listen", "127.0.0.1:4291"]
    network_mode: service:network
    environment:
      DD_HOST: http://127.0.0.1:4280
      DD_API_KEY: ${SIGHTLINE_API_KEY:-local}
      DD_APP_KEY: ${SIGHTLINE_API_KEY:-local}
      SIGHTLINE_NOTIFY_URL: ${SIGHTLINE_NOTIFY_URL:-}
    volumes: ["watcher:/data"]
    healthcheck:
      test: ["CMD", "python", "-ISc", "import urllib.request as r; r.urlopen('http://127.0.0.1:4291/healthz', timeout=4)"]
      interval: 30s
      timeout: 5s
      start_period: 60s
    depends_on:
      push: {condition: service_completed_successfully}

  customers:
    <<: *tool
    restart: unless-stopped
    command: ["sightline", "load", "run", "--target", "http://storefront:4300", "--rate", "1", "--as", "customer",
              "--ledger", "/dev/null", "--stop-timeout", "5s"]
    depends_on:
      push: {condition: service_completed_successfully}
      storefront: {condition: service_healthy}
      payments: {condition: service_healthy}

  journeys:
    profiles: [journeys]
    build:
      context: .
      dockerfile: synthetics/Dockerfile
      network: ${BUILD_NETWORK:-default}
      args: {BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}
    restart: unless-stopped
    mem_limit: 1792m
    stop_grace_period: 60s
    command: ["serve", "--dir", "/journeys", "--target", "http://storefront:4300", "--listen", "127.0.0.1:4290"]
    # An API key is sent without TLS only to loopback, so the runner shares the backend's network.
    network_mode: service:network
    environment:
      <<: *environment
      DD_HOST: http://127.0.0.1:4280
      DD_API_KEY: ${SIGHTLINE_API_KEY:-local}
    volumes: ["./synthetics/journeys:/journeys:ro", "journeys:/state"]
    healthcheck:
      test: ["CMD", "python", "-ISc", "import urllib.request as r; r.urlopen('http://127.0.0.1:4290/healthz', timeout=4)"]
      interval: 30s
      timeout: 5s
      start_period: 60s
    depends_on:
      backend: {condition: service_healthy}
      storefront: {condition: service_healthy}

  detector:
    <<: *tool
    profiles: [kafka]
    build: {<<: *build, args: {EXTRAS: kafka, BASE_IMAGE: "${BASE_IMAGE:-python:3.14-slim}", VERSION: "${VERSION:-}"}}
    restart: unless-stopped
    mem_limit: 1g
    stop_grace_period: 60s
    command: ["sightline", "secops", "watch", "--kafka", "kafka:19092", "audit", "--max-profile-memory", "256MiB",
              "--datadog", "--console", "http://127.0.0.1:4280"]
    network_mode: service:network
    environment:
      DD_HOST: http://127.0.0.1:4280
      DD_API_KEY: ${SIGHTLINE_API_KEY:-local}
      SIGHTLINE_API_KEY: ${SIGHTLINE_API_KEY:-local}
    depends_on:
      backend: {condition: service_healthy}
      kafka: {condition: service_healthy}

  kafka:
    profiles: [kafka]
    image: ${KAFKA_IMAGE:-apache/kafka:4.1.0}
    restart: unless-stopped
    ports: ["127.0.0.1:${KAFKA_PORT:-9092}:9092"]
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://:9092,PLAINTEXT://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:${KAFKA_PORT:-9092},PLAINTEXT://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ["kafka:/var/lib/kafka/data"]
    healthcheck:
      # It also creates the topic, which the detector never does.
      test: ["CMD-SHELL", "/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:19092 --create --if-not-exists --topic audit --partitions 4"]
      interval: 30s
      timeout: 20s
      retries: 5

  postgres:
    image: ${POSTGRES_IMAGE:-postgres:17-alpine}
    restart: unless-stopped
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: shop, POSTGRES_DB: shop}
    volumes:
      - ./services/postgres-init.sql:/docker-entrypoint-initdb.d/init.sql:ro
      - postgres:/var/lib/postgresql/data
    healthcheck:
      # Check over TCP: during initialisation, the server listens only on its Unix socket, and then restarts.
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "shop", "-d", "storefront"]
      interval: 5s
      timeout: 3s
      retries: 12

  redis:
    image: ${REDIS_IMAGE:-redis:7-alpine}
    restart: unless-stopped
    command: ["redis-server", "--appendonly", "yes", "--dir", "/data", "--bind", "0.0.0.0", "--protected-mode", "no"]
    volumes: ["redis:/data"]
    healthcheck:
      test: ["CMD-SHELL", "redis-cli ping | grep -q PONG"]
      interval: 5s
      timeout: 3s
      retries: 12

  agent:
    profiles: [datadog]
    image: ${AGENT_IMAGE:-gcr.io/datadoghq/agent:7}
    environment:
      DD_API_KEY: ${DD_API_KEY:-}
      DD_SITE: ${DD_SITE:-datadoghq.com}
      # Without a name or Docker's socket, the Agent exits: it does not trust a container's host name.
      DD_HOSTNAME: sightline-compose
      DD_APM_NON_LOCAL_TRAFFIC: "true"
      DD_DOGSTATSD_NON_LOCAL_TRAFFIC: "true"
      DD_OTLP_CONFIG_RECEIVER_PROTOCOLS_HTTP_ENDPOINT: 0.0.0.0:4318
      DD_LOGS_ENABLED: "true"
    volumes:
      - ./services/agent-logs.yaml:/etc/datadog-agent/conf.d/sightline.d/conf.yaml:ro
      - logs:/var/log/sightline:ro

  collector:
    profiles: [otel]
    image: ${COLLECTOR_IMAGE:-otel/opentelemetry-collector-contrib:0.140.0}
    command: ["--config", "/etc/collector.yaml"]
    volumes: ["./services/collector.yaml:/etc/collector.yaml:ro"]

volumes:
  logs:
  backend:
  journeys:
  kafka:
  postgres:
  redis:
  watcher:
