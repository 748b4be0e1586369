version: sightline/project/v1
name: checkout
environments:
  staging: {}
  prod: {}
monitors: monitors
external: [terraform]
