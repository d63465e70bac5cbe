#!/usr/bin/env bash
# Restarts the nodes one at a time, as for an upgrade. Each transfers its leaderships first, so every write succeeds.
. "$(dirname "$0")/common.sh"
use_local_cluster

clean_up() { kv cluster start "$node" > /dev/null; }
for node in $nodes; do
  step "Stop $node, write a key, and start $node again"
  kv cluster stop "$node"
  write "without-$node" written
  kv cluster start "$node"
done

step 'Read the keys'
for name in $nodes; do expect_value "without-$name" written; done
echo 'PASS: every node was restarted, and every write succeeded'
