# One of three nodes. `base-kv node start --config node.example.yaml`; n2 and n3 differ in name, directory and ports.
node:
  name: n1
cluster:
  # Advertised addresses of the initial nodes. Use the same list on each.
  seeds: [127.0.0.1:7701, 127.0.0.1:7702, 127.0.0.1:7703]
bootstrap:
  # Number of nodes that bootstrap the cluster. Must match on each.
  expect: 3
# Relative to this file.
dataDir: data/n1
rpc:
  # A non-loopback address requires tls.{ca,cert,key} and cluster.secret.
  bind: 127.0.0.1:7701
admin:
  bind: 127.0.0.1:8091
