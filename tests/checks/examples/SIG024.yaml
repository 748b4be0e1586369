version: sightline/signing/v1
signers:
  ann: {keyless: {issuer: https://accounts.google.com, identity: "ann@acme.example"}}
  staff: {keyless: {issuer: https://accounts.google.com, identity: "*@acme.example"}}
rules:
  - name: shop
    images: [ghcr.io/acme/*]
    signers: [ann, staff]
    threshold: 2
admission:
  namespaces: {shop: enforce}
