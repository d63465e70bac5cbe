apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "base-kv.name" . | quote }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
data:
  # JSON, because Helm and base-kv read different versions of YAML.
  node.yaml: |
    {{- toPrettyJson .Values.config | nindent 4 }}
  host-names: {{ include "base-kv.hostNames" . | quote }}
  {{- if (.Values.mqtt).enabled }}
  broker.yaml: |
    {{- toPrettyJson .Values.mqtt.config | nindent 4 }}
  {{- end }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
