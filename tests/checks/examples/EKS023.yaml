access:
  key_administrators: ["arn:aws:iam::222222222222:role/deploy"]
  grants:
    - {persona: break-glass, role: "arn:aws:iam::222222222222:role/break-glass"}
    - {persona: debugger, role: "arn:aws:iam::222222222222:role/debugger"}
  personas:
    debugger:
      why: Opens a shell in a pod.
      namespaced: [{resources: [pods/exec], verbs: [get, create]}]
  waivers:
    - {name: shell, persona: debugger, escalations: [exec], why: No real data., until: 2026-06-30}
