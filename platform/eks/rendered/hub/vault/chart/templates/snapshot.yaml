{{- /* The snapshot job, and the toolbox: the same pod, which waits for `kubectl exec`, as people cannot read the snapshots. */}}
{{- $snapshot := dict "name" "snapshot" "arguments" .Values.arguments.snapshot "schedule" .Values.schedules.snapshot "retries" 1 "deadline" .Values.deadlines.snapshot }}
{{- /* As process 1, `sleep` alone would ignore SIGTERM. */}}
{{- $toolbox := dict "name" "toolbox" "command" (list "sh" "-c" "trap exit TERM; sleep 3600 & wait") "retries" 0 "deadline" 3900 }}
{{- range $job := list $snapshot $toolbox }}
{{- with $ }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "metadata" (dict "root" . "name" (printf "%s-%s" .Values.name $job.name)) | nindent 2 }}
spec:
  {{- include "schedule" $job | nindent 2 }}
  jobTemplate:
    spec:
      backoffLimit: {{ $job.retries }}
      activeDeadlineSeconds: {{ $job.deadline }}
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels:
            {{- include "podLabels" (dict "root" . "selector" .Values.selectors.snapshot) | nindent 12 }}
          annotations:
            kubectl.kubernetes.io/default-container: {{ $job.name }}
        spec:
          {{- include "jobPod" (dict "account" .Values.accounts.snapshot) | nindent 10 }}
          initContainers:
            - {{ include "signer" . | indent 14 | trim }}
          containers:
            - {{ include "helper" (dict "root" . "name" $job.name "arguments" $job.arguments "command" $job.command "memory" 256) | indent 14 | trim }}
              volumeMounts:
                {{- include "signingMounts" . | nindent 16 }}
                - {name: authority, mountPath: {{ .Values.folders.tls }}, readOnly: true}
                - {name: login, mountPath: {{ .Values.folders.token }}, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            {{- include "signingVolumes" . | nindent 12 }}
            - name: authority
              secret: {secretName: {{ .Values.certificate.name }}, defaultMode: 0440, items: [{key: ca.crt, path: ca.crt}]}
            - name: login
              {{- include "login" . | nindent 14 }}
            # A snapshot is not larger than the data.
            - name: tmp
              emptyDir: {sizeLimit: {{ .Values.storage.dataGib }}Gi}
{{- end }}
{{- end }}
