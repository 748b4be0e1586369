# The fields of an application that are new since 23fcf26c. They are appended to eks/prod.yaml and read, but not run.
applications:
  - {name: billing, repository: "https://git.example.com/billing.git", revision: v1.0.0, path: deploy, vault: true, canary: true}
