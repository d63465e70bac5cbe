{{- $name := include "base-kv.name" . }}
{{- $current := int (dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) }}
{{- $target := int .Values.replicaCount }}
{{- $nodes := list }}
{{- range $ordinal := untilStep $target $current 1 }}
  {{- $nodes = append $nodes (printf "%s-%d" $name $ordinal) }}
{{- end }}
{{- /* Only a retained volume can hold a decommissioned node. */}}
{{- range $ordinal := untilStep $current $target 1 }}
  {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $ordinal) }}
    {{- $nodes = append $nodes (printf "%s-%d" $name $ordinal) }}
  {{- end }}
{{- end }}
{{- if and .Values.scaling.hook $current $nodes -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "scale") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    {{- include "base-kv.jobPod" (list . "scale") | nindent 4 }}
      containers:
        - name: scale
          {{- include "base-kv.containerDefaults" . | nindent 10 }}
          command: [sh, /etc/base-kv/chart/scale.sh, {{ lt $target $current | ternary "down" "up" }}]
          args: {{ toJson $nodes }}
          env:
            {{- include "base-kv.clientEnv" (list . .Values.jobs) | nindent 12 }}
          resources: {{ toJson .Values.jobs.resources }}
          volumeMounts:
            {{- include "base-kv.clientMounts" . | nindent 12 }}
      volumes:
        {{- include "base-kv.clientVolumes" (list . .Values.jobs) | nindent 8 }}
{{- end }}
