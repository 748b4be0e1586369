version: sightline/v1
service: cart
slos:
  - {name: availability, objective: 101, sli: {http: {}}}
