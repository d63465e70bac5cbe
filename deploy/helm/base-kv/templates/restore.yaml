{{- if .Values.restore.from }}
{{- $name := include "base-kv.name" . }}
{{- $nodes := list }}
{{- range until (empty .Values.restore.id | ternary 1 (int .Values.replicaCount)) }}
  {{- $nodes = append $nodes (printf "%s-%d" $name .) }}
{{- end }}
{{- range $ordinal, $node := $nodes }}
{{- with $ }}
---
# The pod's volume, which the StatefulSet finds by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $node }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    base-kv/restored-from: {{ quote .Values.restore.from }}
spec:
  {{- include "base-kv.dataClaimSpec" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore{{ if $ordinal }}-{{ $ordinal }}{{ end }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "restore") | nindent 4 }}
spec:
  backoffLimit: 2
  template:
    {{- include "base-kv.jobPod" (list . "restore") | nindent 4 }}
      containers:
        - name: restore
          {{- include "base-kv.containerDefaults" . | nindent 10 }}
          command:
            - base-kv
            - backup
            - restore
            # Kubernetes would expand $(NAME).
            - {{ printf "/backups/%s" .Values.restore.from | replace "$" "$$" | toJson }}
            - --output=table
            - --config
            - /etc/base-kv/chart/node.yaml
            {{- if .Values.restore.id }}
            - --nodes={{ join "," $nodes }}
            - --id={{ int64 .Values.restore.id }}
            {{- end }}
          env:
            - { name: BASE_KV_NODE_NAME, value: {{ $node }} }
            {{- include "base-kv.storageEnv" . | nindent 12 }}
          resources: {{ toJson .Values.jobs.resources }}
          volumeMounts:
            {{- include "base-kv.commonMounts" . | nindent 12 }}
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /backups, readOnly: true }
            {{- include "base-kv.items" (list .Values.extraVolumeMounts 12) }}
      volumes:
        {{- include "base-kv.commonVolumes" . | nindent 8 }}
        - name: data
          persistentVolumeClaim: { claimName: data-{{ $node }} }
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote .Values.backup.claimName }}, readOnly: true }
        {{- include "base-kv.items" (list .Values.extraVolumes 8) }}
{{- end }}
{{- end }}
{{- end }}
