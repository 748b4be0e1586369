# Checks the seal's key regularly: a server only notices a lost key after ten minutes (vault.seal.unreachable.time) or at
# its next start. One replica is enough, as missing data triggers an alert, too.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.accounts.probe) | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- toYaml .Values.selectors.probe | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "podLabels" (dict "root" . "selector" .Values.selectors.probe) | nindent 8 }}
    spec:
      serviceAccountName: {{ .Values.accounts.probe }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- include "podSecurity" . | nindent 8 }}
      containers:
        - {{ include "helper" (dict "root" . "name" "probe" "arguments" .Values.arguments.probe "memory" 128) | indent 10 | trim }}
          # Restart the probe if it hangs. A failed check of the key counts as alive.
          livenessProbe:
            exec:
              command: [python3, -c, "import os, sys, time; sys.exit(time.time() - os.stat('/tmp/alive').st_mtime > {{ .Values.deadlines.probe }})"]
            initialDelaySeconds: {{ .Values.deadlines.probe }}
            periodSeconds: 30
            timeoutSeconds: 5
          volumeMounts:
            - {name: model, mountPath: {{ .Values.folders.spec }}, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: model
          configMap: {name: {{ .Values.configMaps.model }}}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
{{- with .Values.arguments.check }}
---
# Checks the key once, with the probe's role: the key policy denies people its use.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "metadata" (dict "root" $ "name" (printf "%s-kms-check" $.Values.name)) | nindent 2 }}
spec:
  {{- include "schedule" dict | nindent 2 }}
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 300
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels:
            {{- include "podLabels" (dict "root" $ "selector" $.Values.selectors.probe) | nindent 12 }}
        spec:
          {{- include "jobPod" (dict "account" $.Values.accounts.probe) | nindent 10 }}
          containers:
            - {{ include "helper" (dict "root" $ "name" "check" "arguments" . "memory" 128) | indent 14 | trim }}
              volumeMounts:
                - {name: model, mountPath: {{ $.Values.folders.spec }}, readOnly: true}
          volumes:
            - name: model
              configMap: {name: {{ $.Values.configMaps.model }}}
{{- end }}
