{{/* The rules of validate.yaml for what users add to the pods. The schema could refuse most of it, but cannot say why. */}}
{{- define "base-kv.validateExtras" -}}
{{- $volumes := dict "data" true "tls" .Values.tls.secretName "auth" .Values.auth.secretName "api" (eq (toString .Values.placement.zoneFrom) "nodeLabel") }}
{{- $settings := list "node" "bootstrap" "dataDir" "rpc" "admin.bind" "admin.keys" "tls" "auth" "insecure" "cluster.name" "cluster.seeds" "cluster.secret" }}
{{- $variables := "^(BASE_KV_(NODE_(NAME|MACHINE)|CLUSTER_(NAME|SEEDS|PEERS)|BOOTSTRAP_.*|DATA_?DIR|RPC_.*|ADMIN_.*|TLS_.*|AUTH_.*|INSECURE)|BOOTSTRAP_VOTERS|MACHINE|ZONE_FILE)$" }}
{{- range .Values.extraEnv }}
  {{- if eq .name "BASE_KV_NODE_PROCESSES" }}
    {{- fail "remove BASE_KV_NODE_PROCESSES from extraEnv: the chart runs one node in each pod; raise replicaCount instead" }}
  {{- end }}
{{- end }}
{{- include "base-kv.validatePodExtras" (dict "prefix" "" "values" .Values "volumes" $volumes "settings" $settings "variables" $variables) }}

{{- with .Values.mqtt }}
  {{- $volumes := dict "client" $.Values.tls.secretName "certificate" .certificateSecretName "users" .usersSecretName }}
  {{- $settings := list "endpoints" "tls" "token" "tokenFile" "insecure" "mqtt.id" "mqtt.tcp" "mqtt.tls" "mqtt.ws" "mqtt.wss" "mqtt.admin" "mqtt.usersFile" }}
  {{- $variables := "^BASE_KV_(ENDPOINTS|INSECURE|TLS_.*|TOKEN(_?FILE)?|MQTT_(ID|USERS_?FILE|(TCP|TLS|WSS?|ADMIN)_.*))$" }}
  {{- include "base-kv.validatePodExtras" (dict "prefix" "mqtt." "values" . "volumes" $volumes "settings" $settings "variables" $variables) }}
{{- end }}
{{- end }}

{{/* `settings` and `variables` are those that the chart sets. `volumes` says which of the chart's optional volumes the pod has. */}}
{{- define "base-kv.validatePodExtras" -}}
{{- range .settings }}
  {{- $section := $.values.config | default dict }}
  {{- $path := splitList "." . }}
  {{- range initial $path }}
    {{- $section = get $section . | default dict }}
  {{- end }}
  {{- if hasKey $section (last $path) }}
    {{- fail (printf "remove %sconfig.%s: the chart sets it; values.yaml lists what you can change instead" $.prefix .) }}
  {{- end }}
{{- end }}

{{- range .values.extraEnv }}
  {{- if regexMatch $.variables .name }}
    {{- fail (printf "remove %s from %sextraEnv: the chart sets it; values.yaml lists what you can change instead" .name $.prefix) }}
  {{- end }}
{{- end }}

{{- $reserved := list "api" "auth" "backups" "certificate" "chart" "client" "data" "tls" "tmp" "users" }}
{{- $mountable := merge (dict "chart" true "tmp" true) .volumes }}
{{- range .values.extraVolumes }}
  {{- if has .name $reserved }}
    {{- fail (printf "rename the volume %q in %sextraVolumes: the chart reserves the names %s" .name $.prefix (join ", " $reserved)) }}
  {{- end }}
  {{- $_ := set $mountable .name true }}
{{- end }}
{{- range .values.extraVolumeMounts }}
  {{- if not (get $mountable (toString .name)) }}
    {{- fail (printf "%sextraVolumeMounts names the volume %q, which the pod does not have; add it to %sextraVolumes" $.prefix .name $.prefix) }}
  {{- end }}
{{- end }}
{{- end }}
