version: sightline/drills/v1
drills:
  - name: errors
    service: billing
    start: {command: ./fault on}
    stop: {command: ./fault off}
    fires: [{name: biling errors, within: 1m}]
