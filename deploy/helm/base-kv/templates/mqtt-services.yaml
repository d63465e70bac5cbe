{{- if (.Values.mqtt).enabled }}
{{- $name := include "base-kv.name" . -}}
# Gives each broker a DNS name, at which its metrics are available even while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-mqtt-headless
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "mqtt") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "base-kv.selector" (list . "mqtt") | nindent 4 }}
  ports:
    - { name: admin, port: {{ int .Values.mqtt.adminPort }}, targetPort: admin, protocol: TCP }
---
# One address for MQTT clients, which leads to any ready broker.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-mqtt
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "mqtt") | nindent 4 }}
  annotations: {{ toJson .Values.mqtt.service.annotations }}
spec:
  {{- with omit .Values.mqtt.service "annotations" }}{{ toYaml . | nindent 2 }}{{ end }}
  selector:
    {{- include "base-kv.selector" (list . "mqtt") | nindent 4 }}
  ports:
    {{- range $protocol, $listener := include "base-kv.listeners" . | fromJson }}
    - name: mqtt-{{ $protocol }}
      port: {{ int ($listener.servicePort | default $listener.port) }}
      targetPort: mqtt-{{ $protocol }}
      protocol: TCP
      {{- with $listener.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
    {{- end }}
{{- end }}
