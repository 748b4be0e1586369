version: sightline/v1
service: journeys
labels:
  team: web
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
slos:
  - name: buying
    description: Browser journeys that bought something.
    objective: 99
    runbook: ${runbooks}/journeys.md
    sli:
      journey: {name: buy}
    alerting:
      name: BuyingJourneyFails
      # A journey every few minutes is too little traffic to wake somebody by its ratio: one failure would page.
      page_alert: {disable: true}
    tests:
      - name: one in twenty journeys fail for most of a day
        traffic: 100/m
        errors: 5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of forty minutes does not open a ticket
        traffic: 100/m
        errors: 100%x40m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 100/m
        errors: 3%x26h 0x1h
        expect: {page: none, ticket: none}
