version: sightline/v1
windows:
  - name: upgrade
    start: 2027-01-09 22:00
    end: 2027-01-09 02:00
