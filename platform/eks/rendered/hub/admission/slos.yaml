version: sightline/v1
service: admission
labels:
  team: platform
slos:
- name: availability-hub
  description: 'Calls of the API server that Kyverno answered, whatever the verdict. Otherwise: New pods start without being audited.'
  objective: 99.5
  labels:
    env: hub
  runbook: https://git.example.com/sightline/blob/HEAD/docs/runbooks/signing/admission-unavailable.md
  sli:
    events:
      datadog:
        error_query: sum:kube_apiserver.apiserver_admission_webhook_request_total.count{kube_cluster_name:hub,name:*.kyverno.svc-*,!code:200,!code:400}.as_count()
        total_query: sum:kube_apiserver.apiserver_admission_webhook_request_total.count{kube_cluster_name:hub,name:*.kyverno.svc-*}.as_count()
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
- name: verification-hub
  description: 'Rules that Kyverno could evaluate, whatever the verdict. Otherwise: New pods start without being audited.'
  objective: 99.5
  labels:
    env: hub
  runbook: https://git.example.com/sightline/blob/HEAD/docs/runbooks/signing/admission-unavailable.md
  sli:
    events:
      datadog:
        error_query: sum:kyverno.image_policy.results.count{kube_cluster_name:hub,policy_name:sightline-images-*,execution_cause:admission_request,result:error}.as_count()
        total_query: sum:kyverno.image_policy.results.count{kube_cluster_name:hub,policy_name:sightline-images-*,execution_cause:admission_request}.as_count()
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
