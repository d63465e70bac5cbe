{{- if (.Values.mqtt).enabled }}
{{- $name := include "base-kv.name" . }}
{{- $mqtt := .Values.mqtt }}
{{- $selector := include "base-kv.selector" (list . "mqtt") | fromYaml }}
{{- $listeners := include "base-kv.listeners" . | fromJson }}
{{- /* Not `merge`, which would ignore false and empty overrides. */}}
{{- $placement := deepCopy .Values.placement }}
{{- range $key, $value := $mqtt.placement }}{{ $_ := set $placement $key $value }}{{ end -}}
# A StatefulSet, so that a broker keeps its ID across restarts, and no two pods have it at once.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-mqtt
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "mqtt") | nindent 4 }}
spec:
  replicas: {{ empty .Values.restore.from | ternary (int $mqtt.replicaCount) 0 }}
  serviceName: {{ $name }}-mqtt-headless
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: 0 }
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $selector ($mqtt.podLabels | default dict) | toJson }}
      annotations: {{ merge (dict "checksum/config" (toJson $mqtt.config | sha256sum)) ($mqtt.podAnnotations | default dict) | toJson }}
    spec:
      {{- include "base-kv.podDefaults" (list . $placement) | nindent 6 }}
      # The preStop hook takes 5 seconds, and a broker stops within 8.
      terminationGracePeriodSeconds: 30
      {{- with $mqtt.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- include "base-kv.spread" (list $selector $placement) | nindent 6 }}
      containers:
        - name: mqtt
          {{- include "base-kv.containerDefaults" . | nindent 10 }}
          command: [base-kv, mqtt, start, --config, /etc/base-kv/chart/broker.yaml]
          env:
            - { name: BASE_KV_MQTT_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- include "base-kv.clientEnv" (list . $mqtt.credentials) | nindent 12 }}
            {{- range $protocol, $listener := $listeners }}
            - { name: BASE_KV_MQTT_{{ upper $protocol }}_BIND, value: "0.0.0.0:{{ int $listener.port }}" }
            {{- end }}
            - { name: BASE_KV_MQTT_ADMIN_BIND, value: "0.0.0.0:{{ int $mqtt.adminPort }}" }
            {{- if $mqtt.certificateSecretName }}
            - { name: BASE_KV_MQTT_TLS_CERT, value: /etc/base-kv/certificate/tls.crt }
            - { name: BASE_KV_MQTT_TLS_KEY, value: /etc/base-kv/certificate/tls.key }
            {{- end }}
            {{- if $mqtt.usersSecretName }}
            - { name: BASE_KV_MQTT_USERS_FILE, value: /etc/base-kv/users/users.yaml }
            {{- else }}
            - { name: BASE_KV_INSECURE, value: 'true' }
            {{- end }}
            {{- include "base-kv.items" (list $mqtt.extraEnv 12) }}
          ports:
            {{- range $protocol, $listener := $listeners }}
            - { name: mqtt-{{ $protocol }}, containerPort: {{ int $listener.port }}, protocol: TCP }
            {{- end }}
            - { name: admin, containerPort: {{ int $mqtt.adminPort }}, protocol: TCP }
          # /healthz passes while the broker waits for the cluster, which a restart would not help.
          startupProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTP }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            httpGet: { path: /readyz, port: admin, scheme: HTTP }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          livenessProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTP }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # Lets the Service drop the pod first, so that its clients reconnect to another broker.
          lifecycle:
            preStop:
              exec:
                command: [sleep, '5']
          resources: {{ toJson $mqtt.resources }}
          volumeMounts:
            {{- include "base-kv.clientMounts" . | nindent 12 }}
            {{- if $mqtt.certificateSecretName }}
            - { name: certificate, mountPath: /etc/base-kv/certificate, readOnly: true }
            {{- end }}
            {{- if $mqtt.usersSecretName }}
            - { name: users, mountPath: /etc/base-kv/users, readOnly: true }
            {{- end }}
            {{- include "base-kv.items" (list $mqtt.extraVolumeMounts 12) }}
      volumes:
        {{- include "base-kv.clientVolumes" (list . $mqtt.credentials) | nindent 8 }}
        {{- with $mqtt.certificateSecretName }}
        - name: certificate
          secret: { secretName: {{ quote . }}, defaultMode: 288 } # 0440
        {{- end }}
        {{- with $mqtt.usersSecretName }}
        - name: users
          secret: { secretName: {{ quote . }}, defaultMode: 288 } # 0440
        {{- end }}
        {{- include "base-kv.items" (list $mqtt.extraVolumes 8) }}
{{- end }}
