region: ap-northeast-1
network: {cidr: 10.1.0.0/16, dns_zone: nonprod.sightline.example}
