change: ExternalDNS deletes records in prod
caught: EKS242
file: prod/kubernetes/external-dns/values.yaml
set:
  policy: sync
