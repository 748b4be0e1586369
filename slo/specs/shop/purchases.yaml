version: sightline/v1
service: orders
labels:
  team: checkout
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
  env: "" # the start of the environment's name, so all by default
slos:
  # This pages when nobody gets as far as paying, whichever service is at fault, and even if nothing fails.
  # Errors of the cart count as traffic: they stop all payments too, but BuyingErrors pages for them.
  - name: purchases
    description: Customers' purchases that got an answer from payments, of those that reached it or failed at the cart.
    objective: 99.5
    runbook: ${runbooks}/checkout.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      events:
        datadog:
          error_query: >-
            sum:http.server.requests{env:${env}* AND traffic:customer AND service IN (payments, cart) AND outcome:bad}.as_count()
          total_query: >-
            sum:http.server.requests{env:${env}* AND traffic:customer AND (service:payments OR (service:cart AND outcome:bad))}.as_count()
        prometheus:
          error_query: >-
            sum(rate(http_server_requests_total{job=~"payments|cart",deployment_environment_name=~"${env}.*|",traffic="customer",outcome="bad"}[{{.window}}]))
          total_query: >-
            sum(rate(http_server_requests_total{job="payments",deployment_environment_name=~"${env}.*|",traffic="customer"}[{{.window}}])
            or rate(http_server_requests_total{job="cart",deployment_environment_name=~"${env}.*|",traffic="customer",outcome="bad"}[{{.window}}]))
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    expect_traffic:
      within: ${max_silence}
      severity: page
      name: PurchasesNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: PurchasesErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty purchases fail for most of a day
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
      - name: nobody buys for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {page: "1m..2m, resets 1m..1m"}
