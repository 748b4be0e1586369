version: sightline/v1
service: cart
labels:
  team: web
slos:
  - name: availability
    description: Customers' requests for their carts that were answered.
    objective: 99.5
    runbook: https://runbooks.example/shop/cart-errors
    sli:
      http: {}
    alerting:
      name: CartErrors
    tests:
      - name: every request fails for ten minutes
        traffic: 800/m
        errors: 100%x10m 0x3h
        expect: {page: "5m..5m, resets 4m..5m"}
      - name: a fifth of the requests fails
        traffic: 800/m
        errors: 20%x30m 0x3h
        expect: {page: "22m..22m, resets 3m..4m"}
