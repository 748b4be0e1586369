version: sightline/v1
service: payments
labels:
  team: checkout
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
# These open tickets. Failed payments page as BuyingErrors, slow ones as CheckoutSlow, and missing ones as PurchasesNoTraffic.
slos:
  # A card that its bank declines is a payment that worked: only what the system breaks counts against it.
  - name: payment-success
    description: Customers' payments that the system did not fail.
    objective: 99.5
    runbook: ${runbooks}/payments.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      kpi:
        bad: {metric: shop.payments.failed, where: {failure_class: system}}
        total: {metric: shop.payments.attempted}
    alerting:
      name: PaymentFailures
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 200/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 200/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 200/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}

  # The same failures as seen by the service's callers.
  - name: availability
    description: Customers' payments that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {}
    expect_traffic:
      within: ${max_silence}
      name: PaymentsNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: PaymentsErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 200/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 200/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 200/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {ticket: "1m..2m, resets 1m..1m"}

  - name: latency
    description: Customers' payments that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms}
    alerting:
      name: PaymentsSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 200/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 200/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}
