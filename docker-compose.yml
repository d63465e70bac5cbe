# Three nodes on this machine: `docker-compose up -d --build`. Their ports are published on 127.0.0.1 only:
# gRPC on 7701 to 7703, the admin API on 8091 to 8093. docs/break-it.md shows how to break them and watch them heal.
# `docker-compose --profile mqtt up -d --build` adds three MQTT brokers on 1883 to 1885, with metrics on 2273 to 2275.
version: '3.8'

x-node: &node
  build:
    context: .
    network: host
  image: base-kv
  restart: 'no'
  stop_grace_period: 15s

x-environment: &environment
  BASE_KV_CLUSTER_SEEDS: n1:7701,n2:7702,n3:7703
  BASE_KV_BOOTSTRAP_EXPECT: '3'
  # On purpose: nodes talk without TLS on a network that only they are in. Where others can reach them, set
  # BASE_KV_TLS_CA, BASE_KV_TLS_CERT and BASE_KV_TLS_KEY instead.
  BASE_KV_INSECURE: 'true'
  # The admin ports are published exactly like the gRPC ports.
  BASE_KV_ADMIN_KEYS: 'true'
  # A demonstration needs only storage.diskFreeBytesMin of free space. Remove this line in production.
  BASE_KV_STORAGE_DISK_FREE_PERCENT_MIN: '0'
  # For the CLI in a container: `docker-compose exec n1 base-kv status`.
  BASE_KV_ENDPOINTS: n1:7701,n2:7702,n3:7703

x-broker: &broker
  <<: *node
  profiles: ['mqtt']
  command: ['mqtt', 'start']
  # For the order of stopping: a broker needs the nodes to publish its clients' wills.
  depends_on: [n1, n2, n3]

# The brokers have no users. Before you publish their ports more widely, set BASE_KV_MQTT_USERS_FILE in place of BASE_KV_INSECURE.
x-broker-environment: &broker-environment
  BASE_KV_INSECURE: 'true'
  BASE_KV_ENDPOINTS: n1:7701,n2:7702,n3:7703
  BASE_KV_MQTT_TCP_BIND: 0.0.0.0:1883
  BASE_KV_MQTT_ADMIN_BIND: 0.0.0.0:2273

services:
  n1:
    <<: *node
    hostname: n1
    environment:
      <<: *environment
      BASE_KV_NODE_NAME: n1
      BASE_KV_RPC_BIND: 0.0.0.0:7701
      BASE_KV_RPC_ADVERTISE: n1:7701
      BASE_KV_ADMIN_BIND: 0.0.0.0:8091
    ports: ['127.0.0.1:7701:7701', '127.0.0.1:8091:8091']
    volumes: ['n1:/data']
  n2:
    <<: *node
    hostname: n2
    environment:
      <<: *environment
      BASE_KV_NODE_NAME: n2
      BASE_KV_RPC_BIND: 0.0.0.0:7702
      BASE_KV_RPC_ADVERTISE: n2:7702
      BASE_KV_ADMIN_BIND: 0.0.0.0:8092
    ports: ['127.0.0.1:7702:7702', '127.0.0.1:8092:8092']
    volumes: ['n2:/data']
  n3:
    <<: *node
    hostname: n3
    environment:
      <<: *environment
      BASE_KV_NODE_NAME: n3
      BASE_KV_RPC_BIND: 0.0.0.0:7703
      BASE_KV_RPC_ADVERTISE: n3:7703
      BASE_KV_ADMIN_BIND: 0.0.0.0:8093
    ports: ['127.0.0.1:7703:7703', '127.0.0.1:8093:8093']
    volumes: ['n3:/data']
  # `docker-compose --profile grow up -d n4` adds a fourth node.
  n4:
    <<: *node
    profiles: ['grow']
    hostname: n4
    environment:
      <<: *environment
      # It only joins, and never takes part in creating a cluster.
      BASE_KV_BOOTSTRAP_EXPECT: '0'
      BASE_KV_NODE_NAME: n4
      BASE_KV_RPC_BIND: 0.0.0.0:7704
      BASE_KV_RPC_ADVERTISE: n4:7704
      BASE_KV_ADMIN_BIND: 0.0.0.0:8094
    ports: ['127.0.0.1:7704:7704', '127.0.0.1:8094:8094']
    volumes: ['n4:/data']
  b1:
    <<: *broker
    environment:
      <<: *broker-environment
      BASE_KV_MQTT_ID: b1
    ports: ['127.0.0.1:1883:1883', '127.0.0.1:2273:2273']
  b2:
    <<: *broker
    environment:
      <<: *broker-environment
      BASE_KV_MQTT_ID: b2
    ports: ['127.0.0.1:1884:1883', '127.0.0.1:2274:2273']
  b3:
    <<: *broker
    environment:
      <<: *broker-environment
      BASE_KV_MQTT_ID: b3
    ports: ['127.0.0.1:1885:1883', '127.0.0.1:2275:2273']
  # `docker-compose --profile chaos run --rm chaos` breaks the nodes for a minute; its last line is the verdict.
  chaos:
    image: base-kv
    profiles: ['chaos']
    # Containers are killed by way of the engine's socket, which is root's.
    user: root
    entrypoint: ['node', 'scripts/chaos/containers.mjs']
    command: ['60']
    volumes:
      - '${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock'
      - './scripts/chaos:/base-kv/scripts/chaos:ro'

volumes: { n1: {}, n2: {}, n3: {}, n4: {} }
