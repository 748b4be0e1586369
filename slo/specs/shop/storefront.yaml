version: sightline/v1
service: storefront
labels:
  team: web
vars:
  runbooks: https://git.example.com/sightline/blob/main/docs/runbooks/shop
  max_silence: 1m # for a visit a second; a shop with quiet hours needs more
# A failure shows in each service on its way. Only the storefront pages for it, since customers feel it there.
slos:
  - name: browsing
    description: Customers' requests for products, carts and orders that were answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {method: GET}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: BrowsingErrors
      combine: true
      impact: Some customers get an error instead of a page.
    tests:
      - name: every page fails for ten minutes
        traffic: 3000/m
        errors: 100%x10m 0x3h
        expect: {page: "5m..5m, resets 4m..5m"}
      - name: a fifth of the pages fails
        traffic: 3000/m
        errors: 20%x30m 0x3h
        expect: {page: "22m..22m, resets 3m..4m"}
      - name: six in a hundred fail for hours
        traffic: 3000/m
        errors: 6%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: one in forty fails for most of a day
        traffic: 3000/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of four minutes does not alert
        traffic: 3000/m
        errors: 100%x4m 0x2h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the medium alert
        on: datadog
        traffic: 3000/m
        errors: 3%x8h 0x1h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the slow alert
        on: datadog
        traffic: 3000/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}

  # A purchase takes four steps, so 99.9 % of the steps are about 99.5 % of the checkouts.
  - name: buying
    description: Customers' steps of a purchase that were answered; a declined card is an answer.
    objective: 99.9
    runbook: ${runbooks}/checkout.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {method: POST}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: BuyingErrors
      combine: true
      impact: Some customers cannot fill their carts or pay.
    tests:
      - name: four in a hundred steps fail
        traffic: 3000/m
        errors: 4%x30m 0x3h
        expect: {page: "22m..22m, resets 3m..4m"}
      - name: every checkout fails, which is a quarter of the steps
        traffic: 3000/m
        errors: 25%x10m 0x3h
        expect: {page: "4m..4m, resets 29m..30m"}
      - name: twelve in a thousand fail for hours
        traffic: 3000/m
        errors: 1.2%x4h 0x3h
        expect: {page: "180m..181m, resets 14m..16m"}
      - name: one in two hundred fails for most of a day
        traffic: 3000/m
        errors: 0.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: a fifth of the steps may fail for four minutes
        traffic: 3000/m
        errors: 20%x4m 0x2h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the medium alert
        on: datadog
        traffic: 3000/m
        errors: 0.6%x8h 0x1h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the slow alert
        on: datadog
        traffic: 3000/m
        errors: 0.3%x26h 0x1h
        expect: {page: none, ticket: none}

  - name: browsing-latency
    description: Customers' requests for products, carts and orders that were answered within 300 ms.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 300ms, method: GET}
    # Lists are half of these requests. If only they are slow, the usual windows take more than three hours to page.
    windows:
      - {name: fast, severity: page, long: 1h, short: 5m, burn_rate: 6}
      - {name: slow, severity: ticket, long: 24h, short: 2h, burn_rate: 3}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    alerting:
      name: BrowsingSlow
      impact: Customers wait for the shop's pages.
    tests:
      - name: every page is slow for half an hour
        traffic: 3000/m
        errors: 100%x30m 0x3h
        expect: {page: "18m..19m, resets 3m..4m"}
      - name: every list is slow for an hour
        traffic: 3000/m
        errors: 50%x1h 0x3h
        expect: {page: "36m..37m, resets 2m..3m"}
      - name: every fourth page is slow for most of a day
        traffic: 3000/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow pages for 17 minutes do not alert
        traffic: 3000/m
        errors: 100%x17m 0x2h
        expect: {page: none, ticket: none}
      - name: slow pages exactly at the threshold do not page
        on: datadog
        traffic: 3000/m
        errors: 30%x2h 0x1h
        expect: {page: none, ticket: none}

  - name: availability
    description: Customers' requests that the storefront answered.
    objective: 99.5
    runbook: ${runbooks}/errors.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {}
    suppress: [{code: SLO048, reason: nobody is on call for the sample shop}]
    expect_traffic:
      within: ${max_silence}
      severity: page
      name: StorefrontNoTraffic
      runbook: ${runbooks}/no-traffic.md
    alerting:
      name: StorefrontErrors
      page_alert: {disable: true}
    tests:
      - name: one in forty requests fail for most of a day
        traffic: 3000/m
        errors: 2.5%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: an outage of twenty minutes does not open a ticket
        traffic: 3000/m
        errors: 100%x20m 0x4h
        expect: {page: none, ticket: none}
      - name: errors exactly at the threshold do not trigger the alert
        on: datadog
        traffic: 3000/m
        errors: 1.5%x26h 0x1h
        expect: {page: none, ticket: none}
      - name: the service is dead for ten minutes
        traffic: 30/mx5m 0x10m 30/mx5m
        errors: 0%
        expect: {page: "1m..2m, resets 1m..1m"}

  - name: latency
    description: Customers' pages that were there within half a second.
    objective: 95
    runbook: ${runbooks}/slow.md
    kpis: [{metric: shop.orders.placed, where: {outcome: accepted}}]
    sli:
      http: {measure: latency, within: 500ms}
    alerting:
      name: StorefrontSlow
      page_alert: {disable: true}
    tests:
      - name: every fourth request is slow for most of a day
        traffic: 3000/m
        errors: 25%x16h 0x4h
        expect: {ticket: "864m..874m, resets 47m..51m"}
      - name: slow responses for three hours do not open a ticket
        traffic: 3000/m
        errors: 100%x3h 0x4h
        expect: {page: none, ticket: none}
