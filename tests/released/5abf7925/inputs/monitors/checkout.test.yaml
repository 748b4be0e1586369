# sightline datadog test docs/examples/monitors/checkout.test.yaml
documents: documents

monitors:
  login:
    type: log alert
    name: Logins fail
    query: logs("service:web status:error @flow:login").index("*").rollup("count").last("5m") > 10
    message: "Look at the logins. @ana@shop.example"
    options: {thresholds: {critical: 10}}

tests:
  - name: a fifth of the orders fails for half an hour
    lasts: 3h
    series:
      - {metric: shop.orders.placed, type: count, values: 100x180}
      - {metric: shop.orders.failed, type: count, values: 0x59 20x29 0x90}
    expect:
      - monitor: checkout-burns
        states: {59m: OK, 75m..1h30m: ALERT, 1h36m..3h: OK}
        notifications:
          - {at: 65m..75m, state: ALERT, contains: two days, handles: "@pagerduty-shop"}
          - {at: 1h30m..1h36m, state: OK}

  - name: one queue grows, and falls silent
    lasts: 2h
    series:
      - {metric: shop.queue.depth, tags: [env:prod, queue:mail], values: 10x29 20+20x9 200x19 60x9 _x60}
      - {metric: shop.queue.depth, tags: [env:prod, queue:print], values: 10x120}
    downtimes:
      - {monitor: queue, scope: "queue:print", during: 1h50m..2h}
    expect:
      - monitor: queue
        group: queue:mail
        states: {36m: OK, 37m: WARN, 38m..1h14m: ALERT, 1h30m: NO DATA}
        notifications:
          - {at: 35m..37m, state: WARN}
          - {at: 36m..39m, state: ALERT, contains: mail holds, handles: "@slack-mail"}
          - {at: 1h5m..1h9m, state: ALERT}
          - {at: 1h14m..1h16m, state: NO DATA, contains: mail is silent}
      - {monitor: queue, group: "queue:print", never: [WARN, ALERT, NO DATA], notifications: none}
      - {monitor: queue, states: {45m: ALERT}}

  - name: failing orders and a long queue are one page
    lasts: 90m
    series:
      - {metric: shop.orders.placed, type: count, values: 100x90}
      - {metric: shop.orders.failed, type: count, values: 50x90}
      - {metric: shop.queue.depth, tags: [env:prod, queue:mail], values: 10x39 500x50}
    expect:
      - {monitor: both, states: {30m: OK, 45m..1h30m: ALERT}}

  - name: logins that fail are counted
    lasts: 30m
    series:
      - events: logs
        attributes: {service: web, status: error, "@flow": login}
        counts: 0x9 5x10 0x9
      - events: logs
        attributes: {service: web, status: info, "@flow": login}
        counts: 50x30
    expect:
      - monitor: login
        states: {11m: OK, 15m: ALERT, 28m: OK}
        notifications:
          - {at: 12m..14m, state: ALERT, handles: "@ana@shop.example"}
          - {at: 20m..27m, state: OK}
