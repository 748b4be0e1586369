hub:
  company: acme
  repository: https://TOKEN@git.example.com/platform.git
  registry: ghcr.io/acme
  release: 0.1.0
