# Rendered by `sightline eks render`: edit the specs instead.
version: sightline/eks-access/v1
grants:
- persona: break-glass
  role: arn:aws:iam::111111111111:role/break-glass
- persona: sre
  role: arn:aws:iam::111111111111:role/sre
- persona: viewer
  role: arn:aws:iam::111111111111:role/auditor
signing: true
