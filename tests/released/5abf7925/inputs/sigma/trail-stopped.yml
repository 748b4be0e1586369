title: A trail was stopped or deleted
id: 0b6f1c0e-5a53-4f0c-9d55-6f1e1b7c2a01
description: Without the trail, nothing that follows in the account is recorded.
tags: [attack.defense-evasion, attack.t1562.008]
logsource: {product: aws, service: cloudtrail}
detection:
  selection:
    eventSource: cloudtrail.amazonaws.com
    eventName: [StopLogging, DeleteTrail]
  failed:
    errorCode|exists: true
  condition: selection and not failed
falsepositives: [A trail is replaced by that of the organization]
level: high
