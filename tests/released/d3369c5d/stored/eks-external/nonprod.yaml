version: sightline/eks/v1
name: nonprod
account: '333333333333'
region: eu-central-1
revision: main
network:
  cidr: 10.8.0.0/16
  vpc_id: vpc-b005cb338c22846f7
  subnets:
    nodes:
    - id: subnet-45422c3e01dc2bfb0
      zone: eu-central-1a
      cidr: 10.8.16.0/20
    - id: subnet-9f7ba46021f2bc9b8
      zone: eu-central-1b
      cidr: 10.8.1.0/24
    public:
    - id: subnet-5abfc6ae8c0541bce
      zone: eu-central-1a
      cidr: 10.8.2.0/27
    - id: subnet-8cea0eef2bfacd152
      zone: eu-central-1b
      cidr: 10.8.3.0/27
  routes:
  - cidr: 10.50.0.0/16
    transit_gateway: tgw-fc2de5ec9fb002385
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
