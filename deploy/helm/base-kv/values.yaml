# docs/kubernetes.md is the guide. Set image.repository, and either tls.secretName or insecure.

# For the `condition` of a parent chart's dependency.
enabled: true

# Number of nodes, at least bootstrap.voters. Changing it restarts no pod.
replicaCount: 3

image:
  # No image is published: build the project's Dockerfile. With a tag, a digest or pullPolicy Never, the default is base-kv.
  repository: ''
  # Default: the chart's appVersion.
  tag: ''
  # sha256:...; takes precedence over the tag.
  digest: ''
  pullPolicy: IfNotPresent
  # Names of Secrets, in addition to global.imagePullSecrets.
  pullSecrets: []

# Replaces "base-kv" in names and selectors, so it cannot change. Each alias of this chart in one release needs its own.
nameOverride: ''
# Name of the StatefulSet and prefix of all other names. Default: the release name, followed by "-base-kv" unless it contains that.
fullnameOverride: ''
# DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

cluster:
  # Stored in the volumes, so it cannot change. Default: NAME.NAMESPACE, which keeps releases apart when pod addresses are reused.
  name: ''
  # Secret whose key "secret" encrypts gossip. Required with TLS.
  secretName: ''

bootstrap:
  # The pods with the lowest ordinals are the seeds, and bootstrap a new cluster together: 3, 5, or 1 for a single node.
  voters: 3
  # false: every pod runs with bootstrap.expect 0, so it joins a cluster and never creates one. Required for a restore.
  enabled: true

# Runs without TLS. Anyone who can reach a pod can then read and write all data.
insecure: false

tls:
  # Secret with ca.crt, tls.crt and tls.key, shared by all nodes.
  secretName: ''

auth:
  # Secret whose key "access.yaml" lists users and roles. Requires TLS.
  secretName: ''

# Settings of docs/configuration.md, except those that the chart sets. A change restarts the pods one at a time.
# The chart adds the names of its Services to admin.hostNames.
config: {}

ports:
  # gRPC (TCP) and gossip (UDP).
  rpc: 7701
  admin: 8091

# Leads to ports.rpc and ports.admin of any ready node.
service:
  # ClusterIP, NodePort or LoadBalancer. Set auth.secretName before you expose the nodes.
  type: ClusterIP
  annotations: {}
  # externalTrafficPolicy, loadBalancerClass and loadBalancerSourceRanges may be added, as in a Service's spec.

# The volume of each node. Kubernetes does not allow changes to these in a StatefulSet.
persistence:
  size: 20Gi
  # Default: the default storage class.
  storageClassName: ''

placement:
  # false lets pods share a machine when there are too few machines.
  onePodPerMachine: true
  # required, preferred or none. With required, machines without a zone label get no pods.
  zoneSpread: preferred
  # Source of node.zone: podLabel (Kubernetes 1.35 or later), nodeLabel (creates a ClusterRole that may get nodes) or none.
  zoneFrom: podLabel
  # These two also apply to the Jobs.
  nodeSelector: {}
  tolerations: []
  # As in a pod's spec; onePodPerMachine adds its own term. nodeAffinity also applies to the Jobs.
  affinity: {}

disruptionBudget:
  enabled: true

# How long a restarted pod must be ready before it counts as available.
minReadySeconds: 10
# A terminating pod keeps serving while a range needs it for a quorum, for this long less 30 seconds.
terminationGracePeriodSeconds: 600

# A node sizes its buffers for the memory limit, and needs at least 256Mi.
resources:
  requests: { cpu: '1', memory: 1Gi }
  limits: { memory: 2Gi }

priorityClassName: ''
podLabels: {}
podAnnotations: {}
# Environment variables of the nodes, as in a container's `env`.
extraEnv: []
# As in a pod's `volumes` and a container's `volumeMounts`. The restore Job gets them too, because it reads `config`.
extraVolumes: []
extraVolumeMounts: []

# For all pods. 1000 is the image's user "node".
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Otherwise every start would walk the volume and make the data files accessible to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

scaling:
  # Before `helm upgrade` changes replicaCount, a Job decommissions the nodes that leave and reactivates those that return.
  hook: true

backup:
  enabled: false
  # An existing PersistentVolumeClaim. The chart does not own it, so backups outlive the release.
  claimName: ''
  schedule: '0 2 * * *'
  timeZone: Etc/UTC
  suspend: false
  # Number of verified backups to keep.
  keep: 7
  # Time limit of one Job, including its retries.
  activeDeadlineSeconds: 21600

restore:
  # A directory in backup.claimName, such as base-kv/20260101T020000Z. While set, a Job restores it and no node runs.
  from: ''
  # The output of `date +%s`, run after the old cluster has stopped. With it, a Job for each pod restores that pod's share of the
  # data. These Jobs are spread like the nodes, so every machine must be able to mount backup.claimName. With 0, the first pod
  # gets all the data.
  id: 0

# The backup, restore and scaling Jobs.
jobs:
  # Credentials with the role admin: a Secret with ca.crt, tls.crt and tls.key, or one with the key "token".
  # Default: the nodes' certificate.
  tlsSecretName: ''
  tokenSecretName: ''
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  podLabels: {}
  podAnnotations: {}

# MQTT brokers, as the StatefulSet NAME-mqtt without volumes. A broker's ID is its pod's name.
mqtt:
  enabled: false
  replicaCount: 2
  # A listener may also have a servicePort (default: its port) and a nodePort.
  listeners:
    tcp: { enabled: true, port: 1883 }
    tls: { enabled: false, port: 8883 }
    ws: { enabled: false, port: 8083 }
    wss: { enabled: false, port: 8884 }
  # Probes and metrics, over HTTP without authentication. It is not in the Service.
  adminPort: 2273
  # Secret with tls.crt and tls.key for the tls and wss listeners.
  certificateSecretName: ''
  # Secret whose key "users.yaml" lists MQTT users and their permissions. Required unless insecure is set.
  usersSecretName: ''
  # How brokers authenticate to the nodes: a Secret with ca.crt, tls.crt and tls.key, or one with the key "token".
  # Required with auth.secretName. Default: the nodes' certificate.
  credentials:
    tlsSecretName: ''
    tokenSecretName: ''
  # Settings of docs/mqtt-broker.md, except those that the chart sets, such as { mqtt: { sessionExpiryMs: 7d } }.
  config: {}
  # Overrides keys of the nodes' placement, except zoneFrom.
  placement: {}
  # The rest are for the brokers what the values of the same names are for the nodes.
  service:
    type: ClusterIP
    annotations: {}
  disruptionBudget:
    enabled: true
  resources:
    requests: { cpu: 500m, memory: 256Mi }
    limits: { memory: 1Gi }
  priorityClassName: ''
  podLabels: {}
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Has the Prometheus Operator scrape the nodes and the brokers.
podMonitor:
  enabled: false
  # Labels by which your Prometheus selects PodMonitors.
  labels: {}
  interval: 15s
  # Credentials of any user, required with auth.secretName: a Secret with tls.crt and tls.key, or one with the key "token".
  tlsSecretName: ''
  tokenSecretName: ''

# Admits the release's own traffic and these peers, written as in a NetworkPolicy's `from`. An empty list admits none.
# Outgoing traffic is not restricted.
networkPolicy:
  enabled: false
  # To ports.rpc. `podSelector: {}` is every pod in the namespace.
  clients: [{ podSelector: {} }]
  # To the brokers' listeners. Behind a load balancer, add an ipBlock.
  mqttClients: [{ podSelector: {} }]
  # To the admin ports of nodes and brokers, such as Prometheus.
  admin: []
