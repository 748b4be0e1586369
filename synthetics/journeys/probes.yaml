version: sightline/v1
probes:
  - name: health
    summary: The storefront answers.
    every: 30s
    budget: 5s
    tags: [service:storefront]
    http:
      url: /healthz
      expect:
        json: {status: ok}

  - name: products-api
    summary: The API finds a product.
    tags: [service:storefront]
    http:
      url: /api/products?q=mug
      expect:
        headers: {Content-Type: application/json}
        contains: Blue mug
