version: sightline/eks/v1
name: nonprod
account: '333333333333'
region: eu-central-1
revision: main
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
  log_days: 90
node_groups:
- name: system
  instance_types:
  - m7i.large
  min_size: 3
  max_size: 6
karpenter:
  cpu_limit: 32
  expected_cpus: 4
  spot: true
access:
  key_administrators:
  - arn:aws:iam::333333333333:role/deploy
  grants:
  - persona: break-glass
    role: arn:aws:iam::333333333333:role/break-glass
  - persona: sre
    role: arn:aws:iam::333333333333:role/sre
budget:
  monthly_usd: 1300
  notify:
  - platform@sightline.example
