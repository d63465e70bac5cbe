{{- $name := include "base-kv.name" . -}}
# Gives each pod the DNS name that it advertises.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
spec:
  clusterIP: None
  # A pod becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector:
    {{- include "base-kv.selector" (list . "node") | nindent 4 }}
  ports:
    - { name: rpc, port: {{ int .Values.ports.rpc }}, targetPort: rpc, protocol: TCP }
    - { name: gossip, port: {{ int .Values.ports.rpc }}, targetPort: gossip, protocol: UDP }
    - { name: admin, port: {{ int .Values.ports.admin }}, targetPort: admin, protocol: TCP }
---
# One address for clients, which leads to any ready node.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  {{- with omit .Values.service "annotations" }}{{ toYaml . | nindent 2 }}{{ end }}
  selector:
    {{- include "base-kv.selector" (list . "node") | nindent 4 }}
  ports:
    - { name: rpc, port: {{ int .Values.ports.rpc }}, targetPort: rpc, protocol: TCP }
    - { name: admin, port: {{ int .Values.ports.admin }}, targetPort: admin, protocol: TCP }
