version: sightline/v1
probes:
  - name: health
    http:
      url: healthz
