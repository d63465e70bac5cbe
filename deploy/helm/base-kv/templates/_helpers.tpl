{{/* Ignores an alias: adding one must not rename the StatefulSet or change its selector. */}}
{{- define "base-kv.appName" -}}
{{- .Values.nameOverride | default "base-kv" -}}
{{- end }}

{{- define "base-kv.name" -}}
{{- $app := include "base-kv.appName" . -}}
{{- .Values.fullnameOverride | default (contains $app .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $app)) -}}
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

{{/* The names of the Services and of a pod in every form that the DNS search path completes, and those that the user adds. */}}
{{- define "base-kv.hostNames" -}}
{{- $name := include "base-kv.name" . }}
{{- $names := list }}
{{- range $host := list $name (printf "%s-headless" $name) (printf "<pod>.%s-headless" $name) }}
  {{- $inNamespace := printf "%s.%s" $host $.Release.Namespace }}
  {{- $names = append (append (append $names $host) $inNamespace) (printf "%s.svc.%s" $inNamespace $.Values.clusterDomain) }}
{{- end }}
{{- with (.Values.config.admin).hostNames }}{{ $names = append $names (join "," .) }}{{ end }}
{{- join "," $names }}
{{- end }}

{{/* Independent of replicaCount, so that scaling neither restarts pods nor changes which majority may bootstrap. */}}
{{- define "base-kv.seeds" -}}
{{- range $ordinal := until (int .Values.bootstrap.voters) -}}
{{ if $ordinal }},{{ end }}{{ include "base-kv.name" $ }}-{{ $ordinal }}{{ include "base-kv.addressSuffix" $ }}
{{- end -}}
{{- end }}

{{/* Takes (list $ COMPONENT), like the next two. */}}
{{- define "base-kv.selector" -}}
app.kubernetes.io/name: {{ include "base-kv.appName" (first .) | quote }}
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
  {{- include "base-kv.podDefaults" (list $root $root.Values.placement) | nindent 2 }}
  {{- $affinity := $root.Values.placement.affinity | default dict }}
  {{- if and (eq (last .) "restore") $root.Values.restore.id }}
  {{- /* A volume is created where its first pod runs. A podAffinity may select the nodes, none of which runs yet. */}}
  {{- $placement := set (deepCopy $root.Values.placement) "affinity" (omit $affinity "podAffinity") }}
  {{- include "base-kv.spread" (list (include "base-kv.selector" . | fromYaml) $placement) | nindent 2 }}
  {{- else if $affinity.nodeAffinity }}
  affinity: { nodeAffinity: {{ toJson $affinity.nodeAffinity }} }
  {{- end }}
{{- end }}

{{/* Takes (list $ PLACEMENT). */}}
{{- define "base-kv.podDefaults" -}}
{{- $values := (first .).Values -}}
automountServiceAccountToken: false
# The variables of a Service named base-kv would look like settings.
enableServiceLinks: false
securityContext: {{ toJson $values.podSecurityContext }}
{{- with (last .).nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with (last .).tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- /* Parent charts list either names or objects with a name. */}}
{{- $secrets := $values.image.pullSecrets }}
{{- range ($values.global).imagePullSecrets }}
  {{- if kindIs "map" . }}{{ $secrets = append $secrets .name }}{{ else }}{{ $secrets = append $secrets . }}{{ end }}
{{- end }}
{{- with uniq $secrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The affinity and spreading of a group of pods. Takes (list SELECTOR PLACEMENT). */}}
{{- define "base-kv.spread" -}}
{{- $selector := dict "matchLabels" (first .) }}
{{- $placement := last . }}
{{- $affinity := deepCopy ($placement.affinity | default dict) }}
{{- if $placement.onePodPerMachine }}
  {{- $anti := $affinity.podAntiAffinity | default dict }}
  {{- $key := "requiredDuringSchedulingIgnoredDuringExecution" }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
  {{- $_ := set $affinity "podAntiAffinity" (set $anti $key (prepend (get $anti $key | default list) $term)) }}
{{- end -}}
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: {{ toJson $selector }}
  {{- if ne $placement.zoneSpread "none" }}
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ eq $placement.zoneSpread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector: {{ toJson $selector }}
  {{- end }}
{{- with $affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Continues a YAML list with the items of a list from the values. Takes (list ITEMS INDENT). */}}
{{- define "base-kv.items" -}}
{{- range first . }}
  {{- printf "- %s" (toJson .) | nindent (last $) }}
{{- end }}
{{- end }}

{{- define "base-kv.containerDefaults" -}}
{{- with .Values.image -}}
{{- $repository := .repository | default "base-kv" -}}
image: {{ empty .digest | ternary (printf "%s:%s" $repository (.tag | default $.Chart.AppVersion)) (printf "%s@%s" $repository .digest) | quote }}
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

{{/* The next three connect a Job or a broker to the cluster. This one and the last take (list $ CREDENTIALS). */}}
{{- define "base-kv.clientEnv" -}}
{{- $root := first . -}}
- { name: BASE_KV_ENDPOINTS, value: {{ include "base-kv.seeds" $root | quote }} }
{{- if $root.Values.tls.secretName }}
- { name: BASE_KV_TLS_CA, value: /etc/base-kv/client/ca.crt }
{{- if (last .).tokenSecretName }}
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
{{- $credentials := last . -}}
{{ include "base-kv.commonVolumes" (first .) }}
{{- with (first .).Values.tls.secretName }}
- name: client
  projected:
    defaultMode: 288 # 0440
    sources:
      {{- if $credentials.tokenSecretName }}
      - secret: { name: {{ quote . }}, items: [{ key: ca.crt, path: ca.crt }] }
      - secret: { name: {{ quote $credentials.tokenSecretName }}, items: [{ key: token, path: token }] }
      {{- else }}
      - secret: { name: {{ $credentials.tlsSecretName | default . | quote }} }
      {{- end }}
{{- end }}
{{- end }}

{{/* The enabled MQTT listeners by name, as JSON. */}}
{{- define "base-kv.listeners" -}}
{{- $enabled := dict }}
{{- range $name, $listener := .Values.mqtt.listeners }}
  {{- if $listener.enabled }}{{ $_ := set $enabled $name $listener }}{{ end }}
{{- end }}
{{- toJson $enabled }}
{{- end }}
