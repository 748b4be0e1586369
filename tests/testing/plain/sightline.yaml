version: sightline/project/v1
name: billing
environments:
  prod: {}
slos: slos
monitors: monitors.yaml
