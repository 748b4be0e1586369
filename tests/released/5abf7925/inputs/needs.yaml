version: sightline/aws-needs/v1
component: billing
keys:
  - {name: billing, why: encrypts invoices}
buckets:
  - {name: acme-nonprod-invoices, key: billing, why: invoices}
roles:
  - name: billing
    why: stores invoices
    namespace: billing
    service_account: billing
    grants:
      - {on: bucket/acme-nonprod-invoices, actions: ["s3:ListBucket"]}
      - {on: bucket/acme-nonprod-invoices/*, actions: ["s3:GetObject", "s3:PutObject"]}
      - {on: key/billing, actions: ["kms:GenerateDataKey", "kms:Decrypt"]}
endpoints:
  - {service: s3, why: invoices}
  - {service: kms, why: the key of the invoices}
