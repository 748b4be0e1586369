# Rendered by `sightline eks render`: edit the specs instead.
version: sightline/eks-access/v1
grants:
- persona: break-glass
  role: arn:aws:iam::222222222222:role/break-glass
- persona: sre
  role: arn:aws:iam::222222222222:role/sre
- persona: developer
  role: arn:aws:iam::222222222222:role/developer
- persona: viewer
  role: arn:aws:iam::222222222222:role/auditor
- persona: ci
  role: arn:aws:iam::222222222222:role/ci
applications:
- shop
signing: true
