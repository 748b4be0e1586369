version: sightline/v1
probes:
  - name: orders-api
    summary: Open orders are found.
    every: 30s
    budget: 5s
    max_latency: 800ms
    target: https://api.example.com
    tags: [team:orders]
    locations: [eu, us]
    owner: "@slack-orders"
    runbook: https://wiki.example.com/orders
    http:
      method: POST
      url: /orders/search
      headers:
        Authorization: Bearer ${secret:API_TOKEN}
      body: '{"state": "open"}'
      expect:
        status: [200, 206]
        headers: {Content-Type: application/json}
        contains: orders
        matches: '"total": *[1-9]'
        json:
          orders[0].state: open
  - name: certificate
    every: 1h
    tls: {host: shop.example.com, min_days: 21}
  - name: mail-records
    dns:
      host: example.com
      type: MX
      resolver: 192.0.2.53
      expect: [10 mail.example.com]
  - name: cache
    tcp: {host: redis.internal, port: 6379, send: "PING\r\n", expect: +PONG}
  - name: backup
    heartbeat: {period: 1d, grace: 30m, token_secret: BACKUP_TOKEN}
