# Restores the newest snapshot into a temporary server, and reports the result.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "metadata" (dict "root" . "name" .Values.accounts.drill) | nindent 2 }}
spec:
  {{- include "schedule" (dict "schedule" .Values.schedules.drill) | nindent 2 }}
  jobTemplate:
    spec:
      # No retries, as a failed drill must be reported.
      backoffLimit: 0
      activeDeadlineSeconds: {{ .Values.deadlines.drill }}
      ttlSecondsAfterFinished: 604800
      template:
        metadata:
          labels:
            {{- include "podLabels" (dict "root" . "selector" .Values.selectors.drill) | nindent 12 }}
          annotations:
            kubectl.kubernetes.io/default-container: drill
        spec:
          {{- include "jobPod" (dict "account" .Values.accounts.drill) | nindent 10 }}
          initContainers:
            - {{ include "signer" . | indent 14 | trim }}
            - {{ include "copyProgram" . | indent 14 | trim }}
          containers:
            # The temporary server runs in this container, with as much memory as a real one.
            - {{ include "helper" (dict "root" . "name" "drill" "arguments" .Values.arguments.drill "memory" (add .Values.resources.memoryMib 256)) | indent 14 | trim }}
              volumeMounts:
                {{- include "signingMounts" . | nindent 16 }}
                - {name: programs, mountPath: {{ .Values.folders.programs }}, readOnly: true}
                # The restored server opens its audit devices at their original paths.
                - {name: audit, mountPath: {{ .Values.folders.audit }}}
                - {name: tmp, mountPath: /tmp}
          volumes:
            {{- include "signingVolumes" . | nindent 12 }}
            - name: programs
              emptyDir: {sizeLimit: 1Gi}
            - name: audit
              emptyDir: {sizeLimit: 1Gi}
            - name: tmp
              emptyDir: {sizeLimit: {{ mul .Values.storage.dataGib 2 }}Gi}
