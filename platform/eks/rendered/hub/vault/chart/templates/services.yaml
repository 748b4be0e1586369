# The API of all unsealed servers. Standbys forward requests to the leader.
apiVersion: v1
kind: Service
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.services.api) | nindent 2 }}
spec:
  type: ClusterIP
  selector:
    {{- toYaml .Values.selectors.server | nindent 4 }}
  ports:
    - {name: https-api, port: {{ .Values.ports.api }}, targetPort: https-api, appProtocol: https}
---
# The leader, selected by the label that it sets on its own pod.
apiVersion: v1
kind: Service
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.services.active) | nindent 2 }}
  annotations:
    sightline/suppress-KUBE015: the server writes the label on its pod when it leads
spec:
  type: ClusterIP
  selector:
    {{- toYaml .Values.selectors.server | nindent 4 }}
    {{ .Values.activeLabel }}: "true"
  ports:
    - {name: https-api, port: {{ .Values.ports.api }}, targetPort: https-api, appProtocol: https}
---
# The DNS names of the servers. It includes servers that are not ready, as they must join to become ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.services.internal) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- toYaml .Values.selectors.server | nindent 4 }}
  ports:
    - {name: https-api, port: {{ .Values.ports.api }}, targetPort: https-api, appProtocol: https}
    - {name: cluster, port: {{ .Values.ports.cluster }}, targetPort: cluster}
{{- with .Values.loadBalancer }}
---
# For other clusters. It has all unsealed servers, as registering a new leader as a target would take minutes.
apiVersion: v1
kind: Service
metadata:
  {{- include "metadata" (dict "root" $ "name" .name) | nindent 2 }}
  annotations:
    {{- toYaml .annotations | nindent 4 }}
spec:
  type: LoadBalancer
  loadBalancerClass: {{ .className }}
  allocateLoadBalancerNodePorts: false
  loadBalancerSourceRanges:
    {{- toYaml .sourceRanges | nindent 4 }}
  selector:
    {{- toYaml $.Values.selectors.server | nindent 4 }}
  ports:
    - {name: https-api, port: {{ $.Values.ports.api }}, targetPort: https-api, appProtocol: https}
{{- end }}
