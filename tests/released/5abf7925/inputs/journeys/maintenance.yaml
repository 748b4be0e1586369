version: sightline/v1
windows:
  - {name: weekly-reset, at: "03:30", days: [sunday], duration: 45m, timezone: UTC}
