{{/* All objects are in the same namespace, which is part of the names in the certificate. */}}
{{- define "metadata" -}}
{{- if ne .root.Release.Namespace .root.Values.namespace -}}
{{- fail (printf "this cluster's certificate is for the namespace %s: install it there, not in %s" .root.Values.namespace .root.Release.Namespace) -}}
{{- end -}}
name: {{ .name }}
namespace: {{ .root.Values.namespace }}
labels:
  {{- include "labels" .root | nindent 2 }}
{{- end }}

{{- define "labels" -}}
{{ toYaml .Values.labels }}
app.kubernetes.io/version: {{ .Values.version | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The labels of a pod: its selector, and Datadog's unified service tags. */}}
{{- define "podLabels" -}}
{{ toYaml .selector }}
app.kubernetes.io/version: {{ .root.Values.version | quote }}
tags.datadoghq.com/env: {{ .root.Values.tags.env | quote }}
tags.datadoghq.com/service: {{ .root.Values.tags.service | quote }}
tags.datadoghq.com/version: {{ .root.Values.version | quote }}
team: {{ .root.Values.tags.team | quote }}
{{- end }}

{{/* All containers of a pod have the same user, so that they can send signals to each other without a capability. */}}
{{- define "podSecurity" -}}
runAsNonRoot: true
runAsUser: 100
runAsGroup: 1000
fsGroup: 1000
# Do not change the owner of all files at each start.
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
runAsNonRoot: true
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* A container with the `sightline` command: its name, its arguments or another command, and its memory in MiB. */}}
{{- define "helper" -}}
name: {{ .name }}
image: {{ .root.Values.helperImage }}
imagePullPolicy: IfNotPresent
{{- with .command }}
command: {{ toJson . }}
{{- else }}
args:
  {{- toYaml .arguments | nindent 2 }}
{{- end }}
env:
  # The region for boto3. EKS Pod Identity provides the credentials.
  - {name: AWS_DEFAULT_REGION, value: {{ .root.Values.region }}}
  - {name: DD_ENV, value: {{ .root.Values.tags.env | quote }}}
  - {name: DD_SERVICE, value: {{ .root.Values.tags.service | quote }}}
  - {name: HOME, value: /tmp}
  {{- if .command }}
  - {name: VAULT_CACERT, value: {{ .root.Values.folders.tls }}/ca.crt}
  {{- end }}
securityContext:
  {{- include "containerSecurity" . | nindent 2 }}
resources:
  requests: {cpu: 20m, memory: {{ .memory }}Mi}
  limits: {memory: {{ .memory }}Mi}
{{- end }}

{{/* The name of the server's program. */}}
{{- define "program" -}}
{{ eq .Values.product "openbao" | ternary "bao" "vault" }}
{{- end }}

{{/* Copies the server's program out of its image. The copy has no file capabilities. */}}
{{- define "copyProgram" -}}
name: program
image: {{ .Values.image }}
imagePullPolicy: IfNotPresent
command: [cp, /bin/{{ include "program" . }}, {{ .Values.folders.programs }}/]
securityContext:
  {{- include "containerSecurity" . | nindent 2 }}
resources:
  requests: {cpu: 20m, memory: 64Mi}
  # The written pages count as memory until they are on the disk.
  limits: {memory: 640Mi}
volumeMounts:
  - {name: programs, mountPath: {{ .Values.folders.programs }}}
{{- end }}

{{/* The checksum of the configuration, so that a change of it requires a restart. */}}
{{- define "configuration" -}}
{{ toJson .Values.servers | sha256sum }}
{{- end }}

{{/* The health check of a server, which also succeeds for standbys. The kubelet does not verify the certificate. */}}
{{- define "ready" -}}
{path: "/v1/sys/health?standbyok=true&perfstandbyok=true", port: https-api, scheme: HTTPS}
{{- end }}

{{/* A server is alive if it is sealed, uninitialised, removed, or a standby without a leader: a restart would not help. */}}
{{- define "alive" -}}
{path: "/v1/sys/health?standbyok=true&perfstandbyok=true&sealedcode=204&uninitcode=204&drsecondarycode=204&haunhealthycode=204&removedcode=204", port: https-api, scheme: HTTPS}
{{- end }}

{{/* The service account token for the login to Vault. */}}
{{- define "login" -}}
projected:
  defaultMode: 0440
  sources:
    - serviceAccountToken: {path: token, audience: {{ .Values.audience | quote }}, expirationSeconds: 600}
{{- end }}

{{/* The schedule of a CronJob, without overlapping runs. Without one, it is a template for `kubectl create job --from`. */}}
{{- define "schedule" -}}
schedule: {{ .schedule | default "0 0 1 1 *" | quote }}
{{- if not .schedule }}
suspend: true
{{- end }}
timeZone: Etc/UTC
concurrencyPolicy: Forbid
startingDeadlineSeconds: 120
successfulJobsHistoryLimit: 1
failedJobsHistoryLimit: 3
{{- end }}

{{- define "jobPod" -}}
serviceAccountName: {{ .account }}
automountServiceAccountToken: false
enableServiceLinks: false
restartPolicy: Never
securityContext:
  {{- include "podSecurity" . | nindent 2 }}
{{- end }}

{{/*
Copies the signing key to files that only their owner can read, as `sightline` requires. The files of a Secret can also be
read by the group.
*/}}
{{- define "signer" -}}
name: signer
image: {{ .Values.helperImage }}
imagePullPolicy: IfNotPresent
command:
  - python3
  - -c
  - |
    import os, shutil
    os.umask(0o077)
    for name in ("key.pem", "key.pem.pub"):
        shutil.copyfile(f"/run/signer/{name}", f"{{ .Values.folders.signer }}/{name}")
securityContext:
  {{- include "containerSecurity" . | nindent 2 }}
resources:
  requests: {cpu: 20m, memory: 32Mi}
  limits: {memory: 32Mi}
volumeMounts:
  - {name: signer-secret, mountPath: /run/signer, readOnly: true}
  - {name: signer, mountPath: {{ .Values.folders.signer }}}
{{- end }}

{{/* Mounts the spec as a single file, as nothing can be mounted inside a read-only folder. */}}
{{- define "signingMounts" -}}
- {name: model, mountPath: {{ .Values.folders.spec }}/cluster.yaml, subPath: cluster.yaml, readOnly: true}
- {name: signer, mountPath: {{ .Values.folders.signer }}, readOnly: true}
{{- end }}

{{- define "signingVolumes" -}}
- name: model
  configMap: {name: {{ .Values.configMaps.model }}}
- name: signer-secret
  secret:
    secretName: {{ .Values.signerSecret }}
    defaultMode: 0440
    items: [{key: key.pem, path: key.pem}, {key: key.pem.pub, path: key.pem.pub}]
- name: signer
  emptyDir: {medium: Memory, sizeLimit: 1Mi}
{{- end }}
