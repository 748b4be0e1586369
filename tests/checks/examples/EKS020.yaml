access:
  key_administrators: ["arn:aws:iam::222222222222:role/deploy"]
  grants:
    - {persona: break-glass, role: "arn:aws:iam::222222222222:role/break-glass"}
    - {persona: develper, role: "arn:aws:iam::222222222222:role/developer"}
