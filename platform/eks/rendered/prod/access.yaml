# Rendered by `sightline eks render`: edit the specs instead.
version: sightline/eks-access/v1
grants:
- persona: break-glass
  role: arn:aws:iam::333333333333:role/break-glass
- persona: sre
  role: arn:aws:iam::333333333333:role/sre
- persona: developer
  role: arn:aws:iam::333333333333:role/developer
- persona: viewer
  role: arn:aws:iam::333333333333:role/auditor
- persona: ci
  role: arn:aws:iam::333333333333:role/ci
applications:
- shop
signing: true
