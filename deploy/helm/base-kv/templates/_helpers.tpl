{{- define "base-kv.name" -}}
{{- .Values.fullnameOverride | default (contains "base-kv" .Release.Name | ternary .Release.Name (printf "%s-base-kv" .Release.Name)) -}}
{{- end }}

{{/* Shortened with a hash to the 64 characters that cluster.name allows. */}}
{{- define "base-kv.clusterName" -}}
{{- $name := .Values.cluster.name | default (printf "%s.%s" (include "base-kv.name" .) .Release.Namespace) -}}
{{- if gt (len $name) 64 }}{{ trunc 55 $name }}-{{ sha256sum $name | trunc 8 }}{{ else }}{{ $name }}{{ end -}}
{{- end }}

{{/* What follows a pod's name in its advertised address. */}}
{{- define "base-kv.addressSuffix" -}}
.{{ include "base-kv.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:{{ int .Values.ports.rpc }}
{{- end }}

{{/* Independent of replicaCount, so that scaling neither restarts pods nor changes which majority may bootstrap. */}}
{{- define "base-kv.seeds" -}}
{{- range $ordinal := until (int .Values.bootstrap.voters) -}}
{{ if $ordinal }},{{ end }}{{ include "base-kv.name" $ }}-{{ $ordinal }}{{ include "base-kv.addressSuffix" $ }}
{{- end -}}
{{- end }}

{{/* Takes (list $ COMPONENT), like the next two. */}}
{{- define "base-kv.selector" -}}
app.kubernetes.io/name: base-kv
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "base-kv.labels" -}}
{{ include "base-kv.selector" . }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service | quote }}
helm.sh/chart: {{ printf "base-kv-%s" (first .).Chart.Version | replace "+" "_" | quote }}
{{- end }}

{{/* The start of a Job's pod template. */}}
{{- define "base-kv.jobPod" -}}
{{- $root := first . -}}
metadata:
  labels:
    {{- merge (include "base-kv.selector" . | fromYaml) $root.Values.jobs.podLabels | toYaml | nindent 4 }}
  annotations: {{ toJson $root.Values.jobs.podAnnotations }}
spec:
  restartPolicy: Never
  {{- include "base-kv.podDefaults" $root | nindent 2 }}
{{- end }}

{{- define "base-kv.podDefaults" -}}
automountServiceAccountToken: false
# The variables of a Service named base-kv would look like settings.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.placement.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.placement.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "base-kv.containerDefaults" -}}
{{- with .Values.image -}}
image: {{ empty .digest | ternary (printf "%s:%s" .repository (.tag | default $.Chart.AppVersion)) (printf "%s@%s" .repository .digest) | quote }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
securityContext: {{ toJson .Values.securityContext }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* No subPath: the kubelet updates only whole volumes. */}}
{{- define "base-kv.commonMounts" -}}
- { name: chart, mountPath: /etc/base-kv/chart, readOnly: true }
- { name: tmp, mountPath: /tmp }
{{- end }}

{{- define "base-kv.commonVolumes" -}}
- name: chart
  configMap: { name: {{ include "base-kv.name" . | quote }} }
- name: tmp
  emptyDir: {}
{{- end }}

{{/* Shared by the nodes and the restore Job. A subdirectory, because the volume's root belongs to root. */}}
{{- define "base-kv.storageEnv" -}}
- { name: BASE_KV_DATA_DIR, value: /data/node }
- { name: BASE_KV_CLUSTER_NAME, value: {{ include "base-kv.clusterName" . | quote }} }
{{- end }}

{{- define "base-kv.dataClaimSpec" -}}
accessModes: [ReadWriteOnce]
resources:
  requests: { storage: {{ .Values.persistence.size | quote }} }
{{- with .Values.persistence.storageClassName }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* The next three connect a Job to the cluster. */}}
{{- define "base-kv.clientEnv" -}}
- { name: BASE_KV_ENDPOINTS, value: {{ include "base-kv.seeds" . | quote }} }
{{- if .Values.tls.secretName }}
- { name: BASE_KV_TLS_CA, value: /etc/base-kv/client/ca.crt }
{{- if .Values.jobs.tokenSecretName }}
- { name: BASE_KV_TOKEN_FILE, value: /etc/base-kv/client/token }
{{- else }}
- { name: BASE_KV_TLS_CERT, value: /etc/base-kv/client/tls.crt }
- { name: BASE_KV_TLS_KEY, value: /etc/base-kv/client/tls.key }
{{- end }}
{{- end }}
{{- end }}

{{- define "base-kv.clientMounts" -}}
{{ include "base-kv.commonMounts" . }}
{{- if .Values.tls.secretName }}
- { name: client, mountPath: /etc/base-kv/client, readOnly: true }
{{- end }}
{{- end }}

{{- define "base-kv.clientVolumes" -}}
{{ include "base-kv.commonVolumes" . }}
{{- if .Values.tls.secretName }}
- name: client
  projected:
    defaultMode: 288 # 0440
    sources:
      {{- if .Values.jobs.tokenSecretName }}
      - secret: { name: {{ quote .Values.tls.secretName }}, items: [{ key: ca.crt, path: ca.crt }] }
      - secret: { name: {{ quote .Values.jobs.tokenSecretName }}, items: [{ key: token, path: token }] }
      {{- else }}
      - secret: { name: {{ .Values.jobs.tlsSecretName | default .Values.tls.secretName | quote }} }
      {{- end }}
{{- end }}
{{- end }}
