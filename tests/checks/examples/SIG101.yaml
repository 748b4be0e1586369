# Parts of a policy, and the evidence that registry.example.test/acme/app has at noon on 2025-06-01.
revoked: [sha256:03473f89a784c14707308b73a324b887c10627dc400d8f62fd37a74d66b12438]
evidence: [{by: ci@example.test}]
