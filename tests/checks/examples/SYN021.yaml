version: sightline/v1
windows:
  - name: nightly
    at: "02:00"
    duration: 30m
    journeys: [checkout]
