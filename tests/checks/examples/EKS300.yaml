version: sightline/eks-access/v1
applications: [billing, shop]
grant:
  - {persona: break-glass, role: "arn:aws:iam::222222222222:role/break-glass"}
  - {persona: developer, role: "arn:aws:iam::222222222222:role/developer"}
