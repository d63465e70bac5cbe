{{- if (.Values.networkPolicy).enabled }}
{{- $name := include "base-kv.name" . }}
{{- $policy := .Values.networkPolicy }}
{{- $nodes := include "base-kv.selector" (list . "node") | fromYaml }}
{{- /* A rule with an empty `from` would admit everyone, so a rule without peers is left out. */ -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
spec:
  podSelector: { matchLabels: {{ toJson $nodes }} }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: {{ toJson $nodes }} } }]
      ports: [{ port: {{ int .Values.ports.rpc }}, protocol: UDP }]
    # Nodes, brokers and Jobs.
    - from: [{ podSelector: { matchLabels: {{ omit $nodes "app.kubernetes.io/component" | toJson }} } }]
      ports: [{ port: {{ int .Values.ports.rpc }}, protocol: TCP }]
    {{- with $policy.clients }}
    - from: {{ toJson . }}
      ports: [{ port: {{ int $.Values.ports.rpc }}, protocol: TCP }]
    {{- end }}
    {{- with $policy.admin }}
    - from: {{ toJson . }}
      ports: [{ port: {{ int $.Values.ports.admin }}, protocol: TCP }]
    {{- end }}
{{- if (.Values.mqtt).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-mqtt
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "mqtt") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "base-kv.selector" (list . "mqtt") | nindent 6 }}
  policyTypes: [Ingress]
  {{- if or $policy.mqttClients $policy.admin }}
  ingress:
    {{- with $policy.mqttClients }}
    - from: {{ toJson . }}
      ports:
        {{- range include "base-kv.listeners" $ | fromJson }}
        - { port: {{ int .port }}, protocol: TCP }
        {{- end }}
    {{- end }}
    {{- with $policy.admin }}
    - from: {{ toJson . }}
      ports: [{ port: {{ int $.Values.mqtt.adminPort }}, protocol: TCP }]
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
