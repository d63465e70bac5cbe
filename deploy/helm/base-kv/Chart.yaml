apiVersion: v2
name: base-kv
description: A Raft-replicated, range-sharded key-value store that balances itself
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: '>=1.28.0-0'
