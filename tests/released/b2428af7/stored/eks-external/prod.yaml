version: sightline/eks/v1
name: prod
account: '333333333333'
region: eu-central-1
production: true
revision: v0.1.0
network:
  cidr: 10.8.0.0/16
  vpc_id: vpc-5e35283cfa9157f85
  subnets:
    nodes:
    - id: subnet-fedcf4270e7fd15d4
      zone: eu-central-1a
      cidr: 10.8.16.0/20
    - id: subnet-f12afff25e8efabbf
      zone: eu-central-1b
      cidr: 10.8.1.0/24
    public:
    - id: subnet-f9c12cd2939a4d1df
      zone: eu-central-1a
      cidr: 10.8.2.0/27
    - id: subnet-fe614b60b35db1e53
      zone: eu-central-1b
      cidr: 10.8.3.0/27
  routes:
  - cidr: 10.50.0.0/16
    transit_gateway: tgw-c5802c376314f38c8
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
    security_group: sg-7f05fa773fed82887
    port: 5432
