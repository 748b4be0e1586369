version: sightline/gate-v1
rules:
  - name: no budget, no deploys
    when: {budget_remaining_below: 10}      # percent; all conditions must match
  - name: on fire
    match: {service: payments, tags: {team: checkout}}
    when: {alerting: page, burn_rate_above: 6}
  - name: blind
    action: warn                            # default: freeze
    when: {no_data: true}
exceptions:
  - match: {slo: payments-payment-success}
    rule: no budget, no deploys             # default: all rules
    until: 2999-12-31                       # last day, UTC
    reason: this deploy has the fix
