# Rendered by `sightline eks render`: edit the specs instead.
image:
  repository: registry.k8s.io/external-dns/external-dns
  tag: v0.21.0
nodeSelector:
  sightline.dev/node-group: system
tolerations:
- key: CriticalAddonsOnly
  operator: Exists
  effect: NoSchedule
resources:
  requests:
    cpu: 20m
    memory: 64Mi
  limits:
    cpu: '1'
    memory: 256Mi
serviceAccount:
  name: external-dns
provider:
  name: aws
env:
- name: AWS_REGION
  value: eu-central-1
sources:
- ingress
- service
domainFilters:
- prod.sightline.example
extraArgs:
  aws-zone-type: public
policy: upsert-only
txtOwnerId: sightline-prod
txtPrefix: owner-%{record_type}.
logFormat: json
