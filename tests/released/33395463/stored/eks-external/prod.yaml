version: sightline/eks/v1
name: prod
account: '333333333333'
region: eu-central-1
production: true
revision: v0.1.0
network:
  cidr: 10.8.0.0/16
  vpc_id: vpc-9c05e0e225b56c367
  subnets:
    nodes:
    - id: subnet-326a4964e263daf95
      zone: eu-central-1a
      cidr: 10.8.16.0/20
    - id: subnet-5fef3a6a52076e5a6
      zone: eu-central-1b
      cidr: 10.8.1.0/24
    public:
    - id: subnet-f8d08da04352c8c01
      zone: eu-central-1a
      cidr: 10.8.2.0/27
    - id: subnet-46458937d33afc304
      zone: eu-central-1b
      cidr: 10.8.3.0/27
  routes:
  - cidr: 10.50.0.0/16
    transit_gateway: tgw-50eab07b07c9c8ff1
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
    security_group: sg-3219d7c4200702358
    port: 5432
