version: sightline/compliance/v1
system: shop
frameworks: [iso27001, ssdf, samm]
keys:
  - {public: compliance.key.pub, private: compliance.key}
plugins: [on_call.py]
absent: [vault]
declarations:
  - controls: [iso27001:A.5.1]
    owner: Head of security
    statement: Management approved the policy, and all staff have acknowledged it.
    date: 2026-06-01
    expires: 2028-05-31
    documents: [policy.md]
  - controls: [iso27001:A.5.2]
    owner: Head of security
    statement: Each role will get an owner.
    planned: true
    date: 2026-06-01
    expires: 2027-05-31
exclusions:
  - controls: [iso27001:A.8.30]
    justification: No development is outsourced.
inclusions:
  - controls: [iso27001:A.8.*]
    justification: Treats the risks R-1 to R-9.
