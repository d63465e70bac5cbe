{{- if (.Values.podMonitor).enabled }}
{{- $name := include "base-kv.name" . }}
{{- $monitor := .Values.podMonitor }}
{{- range $component := (.Values.mqtt).enabled | empty | ternary (list "node") (list "node" "mqtt") }}
{{- $isNode := eq $component "node" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $isNode | ternary $name (printf "%s-mqtt" $name) | quote }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ merge (include "base-kv.labels" (list $ $component) | fromYaml) ($monitor.labels | default dict) | toJson }}
spec:
  selector:
    matchLabels:
      {{- include "base-kv.selector" (list $ $component) | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      {{- with $monitor.interval }}
      interval: {{ quote . }}
      {{- end }}
      {{- if and $isNode $.Values.tls.secretName }}
      scheme: https
      tlsConfig:
        # Prometheus connects to the pod's address. The certificate, which all nodes share, names the first pod.
        serverName: {{ include "base-kv.seeds" $ | splitList ":" | first | quote }}
        ca: { secret: { name: {{ quote $.Values.tls.secretName }}, key: ca.crt } }
        {{- with $monitor.tlsSecretName }}
        cert: { secret: { name: {{ quote . }}, key: tls.crt } }
        keySecret: { name: {{ quote . }}, key: tls.key }
        {{- end }}
      {{- with $monitor.tokenSecretName }}
      authorization: { type: Bearer, credentials: { name: {{ quote . }}, key: token } }
      {{- end }}
      {{- end }}
      # The alert rules select nodes by a job name that starts with "base-kv", and expect only `instance` to differ between them.
      relabelings:
        - { action: replace, targetLabel: job, replacement: "{{ $isNode | ternary "base-kv" "mqtt" }}/{{ $.Release.Namespace }}/{{ $name }}" }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
        - { action: labeldrop, regex: pod }
{{- end }}
{{- end }}
