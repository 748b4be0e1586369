# Hooks for other repositories: pre-commit installs this revision into its own environment.
- id: sightline-slo-validate
  name: sightline slo validate
  description: Read and check SLO specs.
  entry: sightline slo validate
  language: python
  language_version: python3
  files: (^|/)slos?/.*\.ya?ml$
  types: [yaml]
  # One process must read all files to find duplicate keys.
  require_serial: true
