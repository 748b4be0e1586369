# Parts of a policy, and the evidence that registry.example.test/acme/app has at noon on 2025-06-01.
evidence: [{by: ci@example.test, hours_ago: -1}]
