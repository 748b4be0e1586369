version: sightline/compliance/v1
system: shop
keys: [{public: compliance.key.pub}]
declarations:
  - controls: [iso27001:A.5.1]
    owner: Head of security
    statement: Management approved the policy.
    date: 2026-06-01
    expires: 2028-05-31
    documents: [polciy.md]
