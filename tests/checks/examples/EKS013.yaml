version: sightline/vault-cluster/v1
operators:
  - name: ada
    pgp_key: |
      -----BEGIN PGP PRIVATE KEY BLOCK-----
      …
      -----END PGP PRIVATE KEY BLOCK-----
  - name: grace
    pgp_key: |
      -----BEGIN PGP PUBLIC KEY BLOCK-----
      …
      -----END PGP PUBLIC KEY BLOCK-----
