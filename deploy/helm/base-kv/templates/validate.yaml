{{- /* Rules that span several values, or need the state of the cluster. values.schema.json checks single values. */ -}}
{{- $name := include "base-kv.name" . }}
{{- $replicas := int .Values.replicaCount }}
{{- $voters := int .Values.bootstrap.voters }}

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
{{- else if or .Values.auth.secretName .Values.jobs.tlsSecretName }}
  {{- fail "auth.secretName and jobs.tlsSecretName require tls.secretName" }}
{{- end }}
{{- if and .Values.jobs.tokenSecretName (not .Values.auth.secretName) }}
  {{- fail "jobs.tokenSecretName requires auth.secretName" }}
{{- end }}
{{- if and .Values.jobs.tokenSecretName .Values.jobs.tlsSecretName }}
  {{- fail "set either jobs.tokenSecretName or jobs.tlsSecretName, not both" }}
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
    {{- $isTarget := and $isRestored (eq .metadata.name (printf "data-%s-0" $name)) }}
    {{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) (not $isTarget) }}
      {{- fail (printf "the volume claim %s belongs to the old cluster; delete it before a restore" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
