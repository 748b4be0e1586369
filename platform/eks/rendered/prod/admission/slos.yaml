version: sightline/v1
service: admission
labels:
  team: platform
slos:
- name: availability-prod
  description: 'Calls of the API server that Kyverno answered, whatever the verdict. Otherwise: New pods in shop are refused (`on_failure: deny`): do not drain nodes.'
  objective: 99.5
  labels:
    env: prod
  runbook: https://git.example.com/sightline/blob/HEAD/docs/runbooks/signing/admission-unavailable.md
  sli:
    events:
      datadog:
        error_query: sum:kube_apiserver.apiserver_admission_webhook_request_total.count{kube_cluster_name:prod,name:*.kyverno.svc-*,!code:200,!code:400}.as_count()
        total_query: sum:kube_apiserver.apiserver_admission_webhook_request_total.count{kube_cluster_name:prod,name:*.kyverno.svc-*}.as_count()
  alerting:
    name: AdmissionAvailability
    page_alert:
      disable: true
    ticket_alert: {}
  tests:
  - name: away for an hour
    traffic: 10/m
    errors: 100%x1h 0x3h
    expect:
      ticket: 1m..1h
  - name: one failure
    traffic: 10/m
    errors: 10%x1m 0x3h
    expect:
      ticket: none
- name: verification-prod
  description: 'Rules that Kyverno could evaluate, whatever the verdict. Otherwise: New pods in shop are refused (`on_failure: deny`): do not drain nodes.'
  objective: 99.5
  labels:
    env: prod
  runbook: https://git.example.com/sightline/blob/HEAD/docs/runbooks/signing/admission-unavailable.md
  sli:
    events:
      datadog:
        error_query: sum:kyverno.image_policy.results.count{kube_cluster_name:prod,policy_name:sightline-images-*,execution_cause:admission_request,result:error}.as_count()
        total_query: sum:kyverno.image_policy.results.count{kube_cluster_name:prod,policy_name:sightline-images-*,execution_cause:admission_request}.as_count()
  alerting:
    name: AdmissionVerification
    page_alert:
      disable: true
    ticket_alert: {}
  tests:
  - name: away for an hour
    traffic: 10/m
    errors: 100%x1h 0x3h
    expect:
      ticket: 1m..1h
  - name: one failure
    traffic: 10/m
    errors: 10%x1m 0x3h
    expect:
      ticket: none
