version: sightline/drills/v1
drills:
  - name: errors
    service: billing
    start: {command: ./fault on}
    fires: [{name: billing errors, within: 1m}]
