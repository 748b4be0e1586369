version: sightline/eks/v1
name: prod
account: '333333333333'
region: eu-central-1
production: true
revision: v0.1.0
network:
  cidr: 10.8.0.0/16
  vpc_id: vpc-19ec37adccc29085b
  subnets:
    nodes:
    - id: subnet-911750e76fc7eeaf0
      zone: eu-central-1a
      cidr: 10.8.16.0/20
    - id: subnet-801b13ad42e1186d9
      zone: eu-central-1b
      cidr: 10.8.1.0/24
    public:
    - id: subnet-708c82767cb12c4fd
      zone: eu-central-1a
      cidr: 10.8.2.0/27
    - id: subnet-8f76ed49536ed10bb
      zone: eu-central-1b
      cidr: 10.8.3.0/27
  routes:
  - cidr: 10.50.0.0/16
    transit_gateway: tgw-53fa449fbe4f233d9
cluster:
  version: '1.36'
node_groups:
- name: system
  instance_types:
  - m7i.large
  min_size: 3
  max_size: 6
karpenter:
  cpu_limit: 128
  expected_cpus: 12
access:
  key_administrators:
  - arn:aws:iam::333333333333:role/deploy
  grants:
  - persona: break-glass
    role: arn:aws:iam::333333333333:role/break-glass
  - persona: sre
    role: arn:aws:iam::333333333333:role/sre
sync_windows:
- kind: deny
  schedule: 0 16 * * 5
  duration: 64h
  time_zone: Europe/Berlin
budget:
  monthly_usd: 2000
  notify:
  - platform@sightline.example
applications:
- name: billing
  path: apps/billing
  connections:
  - name: db
    security_group: sg-cb5c16df6ec8db149
    port: 5432
