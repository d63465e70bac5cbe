#!/usr/bin/env bash
# Pauses a node repeatedly, as on a machine that swaps. The other nodes are a majority and do not wait for it.
. "$(dirname "$0")/common.sh"
require_program curl
use_local_cluster

step 'Choose a node other than the leader'
leading=$(leader)
for slow in $nodes; do [ "$slow" != "$leading" ] && break; done

clean_up() { kv cluster resume "$slow" > /dev/null; }
for round in 1 2 3 4 5; do
  step "Pause $slow, write a key, and resume $slow ($round of 5)"
  kv cluster pause "$slow"
  write round "$round"
  kv cluster resume "$slow"
  expect_value round "$round"
done
echo "PASS: every write succeeded while $slow was paused"
