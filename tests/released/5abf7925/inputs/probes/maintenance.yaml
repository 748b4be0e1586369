version: sightline/v1
windows:
  - name: database-upgrade
    start: 2027-01-09 22:00
    end: 2027-01-10 02:00
    timezone: Europe/Berlin
  - name: weekly-reset
    at: "03:30"
    days: [sunday]
    duration: 45m
    timezone: America/New_York
    locations: [us]
