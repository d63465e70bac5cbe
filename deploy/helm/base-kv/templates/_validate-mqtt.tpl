{{/* The rules of validate.yaml for the brokers. */}}
{{- define "base-kv.validateMqtt" -}}
{{- $mqtt := .Values.mqtt }}
{{- range list "replicaCount" "listeners" "adminPort" "credentials" "config" "placement" "service" "disruptionBudget" "resources" }}
  {{- if not (hasKey $mqtt .) }}
    {{- fail (printf "mqtt.%s is missing; if you upgrade with --reuse-values, use --reset-then-reuse-values instead" .) }}
  {{- end }}
{{- end }}

{{- $listeners := include "base-kv.listeners" . | fromJson }}
{{- if not $listeners }}
  {{- fail "enable at least one of mqtt.listeners" }}
{{- end }}
{{- $ports := list (int $mqtt.adminPort) }}
{{- $servicePorts := list }}
{{- range $protocol, $listener := $listeners }}
  {{- $ports = append $ports (int $listener.port) }}
  {{- $servicePorts = append $servicePorts (int ($listener.servicePort | default $listener.port)) }}
  {{- if and $listener.nodePort (eq ($mqtt.service.type | default "ClusterIP") "ClusterIP") }}
    {{- fail (printf "mqtt.listeners.%s.nodePort requires mqtt.service.type NodePort or LoadBalancer" $protocol) }}
  {{- end }}
{{- end }}
{{- if or (ne (len (uniq $ports)) (len $ports)) (ne (len (uniq $servicePorts)) (len $servicePorts)) }}
  {{- fail "the ports of mqtt.listeners and mqtt.adminPort must differ" }}
{{- end }}

{{- if or $listeners.tls $listeners.wss }}
  {{- if not $mqtt.certificateSecretName }}
    {{- fail "the tls and wss listeners require mqtt.certificateSecretName" }}
  {{- end }}
{{- else if $mqtt.certificateSecretName }}
  {{- fail "mqtt.certificateSecretName is set, but no listener uses TLS; enable mqtt.listeners.tls or mqtt.listeners.wss" }}
{{- end }}
{{- if not (or $mqtt.usersSecretName .Values.insecure) }}
  {{- fail "set mqtt.usersSecretName; without users, every client could use every topic" }}
{{- end }}

{{- with .Values.config.stores }}
  {{- $stores := toString . }}
  {{- range list "dist.worker" "inbox.store" "retain.store" }}
    {{- if not (contains . $stores) }}
      {{- fail (printf "MQTT brokers need the service %s; add it to config.stores" .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
