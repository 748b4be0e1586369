# Parts of a policy, and the evidence that registry.example.test/acme/app has at noon on 2025-06-01.
signers:
  alice: {key: {public: alice.pub}, not_after: '2025-06-01'}
rule: {signers: [alice]}
evidence: [{by: alice, hours_ago: 1, timestamp: true}]
