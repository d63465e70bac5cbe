{{- if and .Values.backup.enabled (not .Values.restore.from) }}
{{- $name := include "base-kv.name" . -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "backup") | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: {{ quote .Values.backup.timeZone }}
  suspend: {{ .Values.backup.suspend }}
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int .Values.backup.activeDeadlineSeconds }}
      template:
        {{- include "base-kv.jobPod" (list . "backup") | nindent 8 }}
          containers:
            - name: backup
              {{- include "base-kv.containerDefaults" . | nindent 14 }}
              command: [sh, /etc/base-kv/chart/backup.sh, /backups/{{ $name }}, "{{ int .Values.backup.keep }}"]
              env:
                {{- include "base-kv.clientEnv" (list . .Values.jobs) | nindent 16 }}
              resources: {{ toJson .Values.jobs.resources }}
              volumeMounts:
                {{- include "base-kv.clientMounts" . | nindent 16 }}
                - { name: backups, mountPath: /backups }
          volumes:
            {{- include "base-kv.clientVolumes" (list . .Values.jobs) | nindent 12 }}
            - name: backups
              persistentVolumeClaim: { claimName: {{ quote .Values.backup.claimName }} }
{{- end }}
