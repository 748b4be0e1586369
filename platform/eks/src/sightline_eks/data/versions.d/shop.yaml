version: sightline/eks-versions/v1
charts:
  datadog-operator:
    repository: https://helm.datadoghq.com
    chart: datadog-operator
    version: 2.25.1
    source: https://github.com/DataDog/helm-charts/blob/datadog-operator-2.25.1/charts/datadog-operator/Chart.yaml
  datadog-csi-driver:
    repository: https://helm.datadoghq.com
    chart: datadog-csi-driver
    version: 0.17.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/Chart.yaml
images:
  datadog-operator:
    repository: registry.datadoghq.com/operator
    tag: 1.29.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-operator-2.25.1/charts/datadog-operator/values.yaml
  datadog-agent:
    repository: registry.datadoghq.com/agent
    tag: 7.81.2
    source: https://github.com/DataDog/datadog-operator/blob/v1.29.0/pkg/images/images.go
  datadog-cluster-agent:
    repository: registry.datadoghq.com/cluster-agent
    tag: 7.81.2
    source: https://github.com/DataDog/datadog-operator/blob/v1.29.0/pkg/images/images.go
  datadog-csi-driver:
    repository: gcr.io/datadoghq/csi-driver
    tag: 1.4.0
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/values.yaml
  datadog-csi-registrar:
    repository: registry.k8s.io/sig-storage/csi-node-driver-registrar
    tag: v2.0.1
    source: https://github.com/DataDog/helm-charts/blob/datadog-csi-driver-0.17.0/charts/datadog-csi-driver/values.yaml
  postgres:
    repository: docker.io/library/postgres
    tag: 17.11-alpine3.23
    source: https://github.com/docker-library/official-images/blob/37079fb336f572a88700cf32e5e1f6be54a04e8f/library/postgres
  redis:
    repository: docker.io/library/redis
    tag: 7.4.11-alpine3.21
    source: https://github.com/docker-library/official-images/blob/37079fb336f572a88700cf32e5e1f6be54a04e8f/library/redis
