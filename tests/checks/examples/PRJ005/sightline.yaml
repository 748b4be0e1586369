version: sightline/project/v1
name: billing
slos: slo.yaml
