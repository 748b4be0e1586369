# Parts of a policy, and the evidence that registry.example.test/acme/app has at noon on 2025-06-01.
rule:
  attestations: [{type: vsa}]
evidence: [{by: ci@example.test}, {by: ci@example.test, type: vsa, predicate: {verificationResult: FAILED}}]
