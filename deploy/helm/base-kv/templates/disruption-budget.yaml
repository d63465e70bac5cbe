{{- if .Values.disruptionBudget.enabled -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "base-kv.name" . | quote }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
spec:
  # However many nodes there are, any two may hold two of a range's three voters.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "base-kv.selector" (list . "node") | nindent 6 }}
{{- end }}
{{- if and (.Values.mqtt).enabled .Values.mqtt.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "base-kv.name" . }}-mqtt
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "mqtt") | nindent 4 }}
spec:
  maxUnavailable: 1
  # Brokers are not ready while the cluster is down, and must not block a drain then.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "base-kv.selector" (list . "mqtt") | nindent 6 }}
{{- end }}
