documents:
- ../datadog/monitor.admission-unanswered-hub.json
- ../datadog/monitor.admission-silent-hub.json
- ../datadog/monitor.admission-errors-hub.json
- ../datadog/monitor.admission-slow-hub.json
- ../datadog/monitor.admission-violations-hub.json
tests:
- name: "hub: another webhook is away"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:vault.hashicorp.com", "code:503"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: Kyverno refuses a policy"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:validate-policy.kyverno.svc", "code:400"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: a call fails open"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:503", "rejected:false"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: a call fails closed"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-fail-finegrained-sightline-images-gate", "code:503", "rejected:true"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: Kyverno is down"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x59 _x30 1x89"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..59m": "OK", "75m..89m": "NO DATA", "155m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: a registry is away"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:error"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: a registry is slow"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x59 _x30 5x89"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..179m": "OK"}}
- name: "hub: an audited image is not signed"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:fail"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
- name: "hub: an audited image has no rule"
  lasts: 3h
  series:
  - {"metric": "kube_apiserver.apiserver_admission_webhook_request_total.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "code:200"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:none"], "values": "5x179"}
  - {"metric": "kube_apiserver.admission_webhook_admission_latencies_seconds.count", "type": "count", "tags": ["kube_cluster_name:hub", "name:mutate.kyverno.svc-ignore", "upper_bound:10.0"], "values": "5x179"}
  - {"metric": "kyverno.image_policy.results.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy_name:sightline-images-audit", "execution_cause:admission_request", "result:pass"], "values": "5x179"}
  - {"metric": "kyverno.info", "type": "gauge", "tags": ["kube_cluster_name:hub"], "values": "1x179"}
  - {"metric": "kube_apiserver.validating_admission_policy_checks.count", "type": "count", "tags": ["kube_cluster_name:hub", "policy:sightline-images-known", "enforcement_action:warn"], "values": "_x60 5x29 _x90"}
  expect:
  - {"monitor": "admission-unanswered-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-silent-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-errors-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-slow-hub", "states": {"15m..179m": "OK"}}
  - {"monitor": "admission-violations-hub", "states": {"15m..59m": "OK", "75m..89m": "ALERT", "155m..179m": "OK"}}
