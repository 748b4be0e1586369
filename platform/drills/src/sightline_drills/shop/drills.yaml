version: sightline/drills/v1
monitor_tags: ["severity:page"]
# Only drills that page before the clock is simulated have a `cause`, since that clock has no traces.
drills:
  - name: dead-storefront
    description: The edge service is dead, so nothing counts a failed request.
    service: storefront
    start: {shop: kill storefront}
    stop: {shop: start storefront}
    fires:
      - {name: StorefrontNoTraffic, within: 3m}
    # No `cause`: after the short warm-up, the analysis finds no baseline to compare the silence with.
    quiet:
      - name: CheckoutSlow
      - name: OrdersShipLate

  - name: dead-payments
    description: An inner service is dead.
    service: payments
    start: {shop: kill payments}
    stop: {shop: start payments}
    fires:
      - {name: PurchasesNoTraffic, within: 3m}
      - {name: BuyingErrors, within: 10m}
    cause: payments
    quiet:
      - name: BrowsingErrors
      - tags: ["service:cart"]

  - name: hanging-cart
    description: A service accepts connections and never answers.
    service: cart
    start: {shop: pause cart}
    stop: {shop: resume cart}
    fires:
      - {name: PurchasesNoTraffic, within: 3m}
    cause: cart
    quiet:
      - name: BrowsingErrors

  - name: failing-payments
    description: The payment processor fails every payment.
    service: payments
    start:
      request:
        method: PUT
        url: ${payments}/admin/faults/failing_payment
        headers: &admin {Authorization: "Bearer ${admin_token}"}
    stop:
      request: {method: DELETE, url: "${payments}/admin/faults/failing_payment", headers: *admin}
    fires:
      - {name: BuyingErrors, within: 8m}
    max_pages: 1

  - name: slow-payments
    description: Every payment takes 1.5 s.
    service: payments
    start:
      request: {method: PUT, url: "${payments}/admin/faults/slow_payment", headers: *admin}
    stop:
      request: {method: DELETE, url: "${payments}/admin/faults/slow_payment", headers: *admin}
    fires:
      - {name: CheckoutSlow, within: 1h}
    max_pages: 1

  - name: slow-query
    description: Every query of the catalog takes 0.6 s.
    service: catalog
    start:
      request: {method: PUT, url: "${catalog}/admin/faults/slow_query", headers: *admin, json: {delay_ms: 600}}
    stop:
      request: {method: DELETE, url: "${catalog}/admin/faults/slow_query", headers: *admin}
    fires:
      - {name: BrowsingSlow, within: 25m}
    max_pages: 1

  - name: n-plus-one
    description: A list of products makes a query of 30 ms for each product.
    service: catalog
    start:
      request: {method: PUT, url: "${catalog}/admin/faults/n_plus_one", headers: *admin, json: {delay_ms: 30}}
    stop:
      request: {method: DELETE, url: "${catalog}/admin/faults/n_plus_one", headers: *admin}
    fires:
      - {name: BrowsingSlow, within: 1h}
    max_pages: 1

  - name: locked-database
    description: Another process holds the write lock of the orders.
    service: orders
    start: {shop: lock orders}
    stop: {shop: unlock orders}
    fires:
      - {name: BuyingErrors, within: 10m}
    quiet:
      - name: BrowsingSlow

  - name: redis-down
    description: Orders are accepted, and wait in the outbox.
    service: redis
    start: {shop: kill redis}
    stop: {shop: start redis}
    fires:
      - {name: OrdersShipLate, within: 15m}
    max_pages: 1

  - name: stopped-consumer
    description: Fulfilment is healthy, but reads no messages.
    service: fulfilment
    start:
      request: {method: PUT, url: "${fulfilment}/admin/faults/stopped_consumer", headers: *admin}
    stop:
      request: {method: DELETE, url: "${fulfilment}/admin/faults/stopped_consumer", headers: *admin}
    fires:
      - {name: OrdersShipLate, within: 15m}
    max_pages: 1

  - name: dropped-messages
    description: Fulfilment acknowledges half of the orders without shipping them.
    service: fulfilment
    start:
      request: {method: PUT, url: "${fulfilment}/admin/faults/dropped_message", headers: *admin, json: {ratio: 0.5}}
    stop:
      request: {method: DELETE, url: "${fulfilment}/admin/faults/dropped_message", headers: *admin}
    fires:
      - {name: OrdersShipLate, within: 35m}
    max_pages: 1

  - name: bad-version
    description: Version 1.1.0 of the cart reads a field that the catalog does not send.
    service: cart
    start:
      - shop: start cart 1.1.0
      - request: {method: PUT, url: "${cart}/admin/faults/renamed_field", headers: *admin}
    stop: {shop: start cart 1.0.0}
    fires:
      - {name: BuyingErrors, within: 8m}
    max_pages: 1

  - name: wrong-answer
    description: The catalog answers with status 200 and no products, so nobody can buy.
    service: catalog
    start:
      request: {method: PUT, url: "${catalog}/admin/faults/empty_results", headers: *admin}
    stop:
      request: {method: DELETE, url: "${catalog}/admin/faults/empty_results", headers: *admin}
    fires:
      - {name: PurchasesNoTraffic, within: 3m}
    max_pages: 1

  - name: no-fault
    description: A healthy shop pages nobody.
    for: 30m
    max_pages: 0
    quiet:
      - tags: ["severity:page"]
