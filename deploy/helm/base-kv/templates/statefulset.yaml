{{- $name := include "base-kv.name" . }}
{{- $selector := include "base-kv.selector" (list . "node") | fromYaml }}
{{- $scheme := empty .Values.tls.secretName | ternary "HTTP" "HTTPS" }}
{{- $readsNodeLabel := eq .Values.placement.zoneFrom "nodeLabel" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "base-kv.labels" (list . "node") | nindent 4 }}
spec:
  replicas: {{ empty .Values.restore.from | ternary (int .Values.replicaCount) 0 }}
  serviceName: {{ $name }}-headless
  # No pod is ready without a quorum, so none may wait for another to be ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: 0 }
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels: {{ toJson $selector }}
  # Nothing in the template may depend on replicaCount.
  template:
    metadata:
      labels: {{ merge (dict) $selector .Values.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" (toJson .Values.config | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      serviceAccountName: {{ quote $name }}
      {{- include "base-kv.podDefaults" (list . .Values.placement) | nindent 6 }}
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- include "base-kv.spread" (list $selector .Values.placement) | nindent 6 }}
      {{- if $readsNodeLabel }}
      initContainers:
        - name: zone
          {{- include "base-kv.containerDefaults" . | nindent 10 }}
          command: [node, /etc/base-kv/chart/read-zone.mjs, /etc/base-kv/api/token, /tmp/zone]
          env:
            - { name: MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: NODE_EXTRA_CA_CERTS, value: /etc/base-kv/api/ca.crt }
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "base-kv.commonMounts" . | nindent 12 }}
            - { name: api, mountPath: /etc/base-kv/api, readOnly: true }
      {{- end }}
      containers:
        - name: base-kv
          {{- include "base-kv.containerDefaults" . | nindent 10 }}
          command: [sh, /etc/base-kv/chart/start.sh, /etc/base-kv/chart/node.yaml]
          env:
            - { name: BASE_KV_NODE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            {{- if $readsNodeLabel }}
            - { name: ZONE_FILE, value: /tmp/zone }
            {{- else if eq .Values.placement.zoneFrom "podLabel" }}
            - name: BASE_KV_NODE_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            {{- end }}
            - { name: BOOTSTRAP_VOTERS, value: "{{ .Values.bootstrap.enabled | ternary (int .Values.bootstrap.voters) 0 }}" }
            {{- include "base-kv.storageEnv" . | nindent 12 }}
            - { name: BASE_KV_CLUSTER_SEEDS, value: {{ include "base-kv.seeds" . | quote }} }
            - { name: BASE_KV_RPC_BIND, value: "0.0.0.0:{{ int .Values.ports.rpc }}" }
            - { name: BASE_KV_RPC_ADVERTISE, value: "$(BASE_KV_NODE_NAME){{ include "base-kv.addressSuffix" . }}" }
            - { name: BASE_KV_ADMIN_BIND, value: "0.0.0.0:{{ int .Values.ports.admin }}" }
            # For the preStop hook and `kubectl exec`.
            - { name: BASE_KV_ENDPOINTS, value: {{ include "base-kv.seeds" . | quote }} }
            {{- with .Values.cluster.secretName }}
            - { name: BASE_KV_CLUSTER_SECRET, valueFrom: { secretKeyRef: { name: {{ quote . }}, key: secret } } }
            {{- end }}
            {{- if .Values.tls.secretName }}
            - { name: BASE_KV_TLS_CA, value: /etc/base-kv/tls/ca.crt }
            - { name: BASE_KV_TLS_CERT, value: /etc/base-kv/tls/tls.crt }
            - { name: BASE_KV_TLS_KEY, value: /etc/base-kv/tls/tls.key }
            {{- else }}
            - { name: BASE_KV_INSECURE, value: 'true' }
            {{- end }}
            {{- if .Values.auth.secretName }}
            - { name: BASE_KV_AUTH_FILE, value: /etc/base-kv/auth/access.yaml }
            {{- end }}
            {{- include "base-kv.items" (list .Values.extraEnv 12) }}
          ports:
            - { name: rpc, containerPort: {{ int .Values.ports.rpc }}, protocol: TCP }
            - { name: gossip, containerPort: {{ int .Values.ports.rpc }}, protocol: UDP }
            - { name: admin, containerPort: {{ int .Values.ports.admin }}, protocol: TCP }
          # The strict check paces rolling updates and evictions. As a readiness probe, it would take every pod out of the
          # Service when one range is unavailable. A restart does not help a node that waits for others, hence a whole day.
          startupProbe:
            httpGet: { path: '/readyz?strict', port: admin, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 43200
          readinessProbe:
            httpGet: { path: /readyz, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          livenessProbe:
            httpGet: { path: /healthz, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
            # A hung node contributes to no quorum, so do not wait for the preStop hook.
            terminationGracePeriodSeconds: 15
          {{- if gt (int .Values.bootstrap.voters) 1 }}
          lifecycle:
            preStop:
              exec:
                command: [sh, /etc/base-kv/chart/pre-stop.sh, "{{ sub .Values.terminationGracePeriodSeconds 30 }}"]
          {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- include "base-kv.commonMounts" . | nindent 12 }}
            {{- if .Values.tls.secretName }}
            - { name: tls, mountPath: /etc/base-kv/tls, readOnly: true }
            {{- end }}
            {{- if .Values.auth.secretName }}
            - { name: auth, mountPath: /etc/base-kv/auth, readOnly: true }
            {{- end }}
            {{- include "base-kv.items" (list .Values.extraVolumeMounts 12) }}
      volumes:
        {{- include "base-kv.commonVolumes" . | nindent 8 }}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 } # 0440
        {{- end }}
        {{- with .Values.auth.secretName }}
        - name: auth
          secret: { secretName: {{ quote . }}, defaultMode: 288 } # 0440
        {{- end }}
        {{- if $readsNodeLabel }}
        - name: api
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 600 }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
        {{- include "base-kv.items" (list .Values.extraVolumes 8) }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "base-kv.dataClaimSpec" . | nindent 8 }}
