#!/usr/bin/env bash
# Kills a leader, and measures how long writes wait until another node leads. Acknowledged writes are still there.
. "$(dirname "$0")/common.sh"
require_program curl
use_local_cluster

step 'Write a key'
write capital Vienna
killed=$(leader)

step "Kill its leader, $killed"
clean_up() { kv cluster start "$killed" > /dev/null; }
for survivor in $nodes; do [ "$survivor" = "$killed" ] || break; done
with_outage "$survivor" cluster kill "$killed"

step "Write and read without $killed"
write river Danube
expect_value capital Vienna

step "Restart $killed"
kv cluster start "$killed"
expect_value river Danube
echo "PASS: the leader $killed was killed, and no write was lost"
