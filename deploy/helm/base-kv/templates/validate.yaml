{{- /* Rules that span several values, or need the state of the cluster. values.schema.json checks single values. */ -}}
{{- $name := include "base-kv.name" . }}
{{- $replicas := int .Values.replicaCount }}
{{- $voters := int .Values.bootstrap.voters }}

{{- if eq (toString .Values.enabled) "false" }}
  {{- fail "enabled=false works only in a subchart; add `condition: NAME.enabled` to the dependency in the parent's Chart.yaml" }}
{{- end }}

{{- /* The default repository is for a local image. The values must show that there is one, unless the nodes already run it. */}}
{{- with .Values.image }}
  {{- $containers := dig "spec" "template" "spec" "containers" (list dict) (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
  {{- if not (or .repository .tag .digest (eq .pullPolicy "Never") (hasPrefix "base-kv:" (get (first $containers) "image"))) }}
    {{- fail (printf "no base-kv image is published. In a clone, run `docker build -t REGISTRY/base-kv:%s .`, push the image, and set image.repository=REGISTRY/base-kv. For an image that is already on the machines, set image.repository to its name" $.Chart.AppVersion) }}
  {{- end }}
  {{- /* A colon before a slash is a registry's port. NAME:TAG@DIGEST is a valid reference. */}}
  {{- if and (not .digest) (regexMatch ":[^/]*$" (.repository | default "")) }}
    {{- fail (printf "image.repository %q includes a tag; move it to image.tag" .repository) }}
  {{- end }}
{{- end }}

{{- include "base-kv.validateExtras" . }}

{{- /* .Release is the one object that subcharts share. An installed selector cannot change, so an upgrade may keep a shared one. */}}
{{- $claims := list (printf "name %s" $name) }}
{{- if .Release.IsInstall }}
  {{- $claims = append $claims (printf "selector %s" (include "base-kv.appName" .)) }}
{{- end }}
{{- range $claims }}
  {{- with get $.Release (printf "base-kv: %s" .) }}
    {{- fail (printf "the subcharts %s and %s would share names or selectors; give each its own nameOverride" . $.Chart.Name) }}
  {{- end }}
  {{- $_ := set $.Release (printf "base-kv: %s" .) $.Chart.Name }}
{{- end }}

{{- /* A CronJob's name may have 52 characters, including "-backup". */}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $name) }}
  {{- fail (printf "the name %q must start with a letter and have at most 45 letters, digits and hyphens; set fullnameOverride" $name) }}
{{- end }}
{{- if lt $replicas $voters }}
  {{- fail "replicaCount must be at least bootstrap.voters; for a single node, set both to 1" }}
{{- end }}
{{- if and (eq $voters 1) (gt $replicas 1) }}
  {{- fail "with bootstrap.voters 1, the first pod would bootstrap a second cluster if it lost its volume; set it to 3 to run more nodes" }}
{{- end }}
{{- if eq (int .Values.ports.rpc) (int .Values.ports.admin) }}
  {{- fail "ports.rpc and ports.admin must differ" }}
{{- end }}

{{- if .Values.tls.secretName }}
  {{- if .Values.insecure }}
    {{- fail "set either tls.secretName or insecure, not both" }}
  {{- end }}
  {{- if not .Values.cluster.secretName }}
    {{- fail "tls.secretName requires cluster.secretName, because TLS does not cover gossip" }}
  {{- end }}
{{- else if not .Values.insecure }}
  {{- fail "set tls.secretName, or allow plaintext with insecure=true" }}
{{- else if .Values.auth.secretName }}
  {{- fail "auth.secretName requires tls.secretName" }}
{{- end }}

{{- $clients := dict "jobs" .Values.jobs }}
{{- if (.Values.podMonitor).enabled }}
  {{- $_ := set $clients "podMonitor" .Values.podMonitor }}
{{- end }}
{{- $services := dict "service" .Values.service }}
{{- if (.Values.mqtt).enabled }}
  {{- include "base-kv.validateMqtt" . }}
  {{- $_ := set $clients "mqtt.credentials" .Values.mqtt.credentials }}
  {{- $_ := set $services "mqtt.service" .Values.mqtt.service }}
{{- end }}
{{- range $key, $client := $clients }}
  {{- if and $client.tlsSecretName (not $.Values.tls.secretName) }}
    {{- fail (printf "%s.tlsSecretName requires tls.secretName" $key) }}
  {{- end }}
  {{- if and $client.tokenSecretName (not $.Values.auth.secretName) }}
    {{- fail (printf "%s.tokenSecretName requires auth.secretName" $key) }}
  {{- end }}
  {{- if and $client.tokenSecretName $client.tlsSecretName }}
    {{- fail (printf "set either %s.tokenSecretName or %s.tlsSecretName, not both" $key $key) }}
  {{- end }}
  {{- /* Only the Jobs may fall back on the nodes' certificate, which has every permission. */}}
  {{- if and $.Values.auth.secretName (ne $key "jobs") (not (or $client.tokenSecretName $client.tlsSecretName)) }}
    {{- fail (printf "with auth.secretName, set %s.tokenSecretName or %s.tlsSecretName" $key $key) }}
  {{- end }}
{{- end }}
{{- range $key, $service := $services }}
  {{- $type := $service.type | default "ClusterIP" }}
  {{- if and $service.externalTrafficPolicy (eq $type "ClusterIP") }}
    {{- fail (printf "%s.externalTrafficPolicy requires the type NodePort or LoadBalancer" $key) }}
  {{- end }}
  {{- if and (or $service.loadBalancerClass $service.loadBalancerSourceRanges) (ne $type "LoadBalancer") }}
    {{- fail (printf "%s.loadBalancerClass and loadBalancerSourceRanges require the type LoadBalancer" $key) }}
  {{- end }}
{{- end }}

{{- if and (or .Values.backup.enabled .Values.restore.from) (not .Values.backup.claimName) }}
  {{- fail "backup.enabled and restore.from require backup.claimName" }}
{{- end }}
{{- $firstClaim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $isRestored := dig "metadata" "annotations" "base-kv/restored-from" "" $firstClaim }}
{{- if and .Values.bootstrap.enabled (or .Values.restore.from $isRestored) }}
  {{- fail "a restored cluster requires bootstrap.enabled=false, so that empty nodes cannot bootstrap an empty cluster" }}
{{- end }}
{{- if .Values.restore.from }}
  {{- if dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
    {{- fail "restore.from is set, but the release has nodes; a restore starts with helm uninstall" }}
  {{- end }}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
    {{- $isTarget := and $isRestored (dig "metadata" "annotations" "base-kv/restored-from" "" .) }}
    {{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) (not $isTarget) }}
      {{- fail (printf "the volume claim %s belongs to the old cluster; delete it before a restore" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
