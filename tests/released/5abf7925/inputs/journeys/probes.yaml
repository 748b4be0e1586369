version: sightline/v1
probes:
  - {name: health, http: {url: /healthz}}
  - {name: broken, http: {url: /healthz, expect: {status: 204}}}
