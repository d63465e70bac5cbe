#!/usr/bin/env bash
# Pauses a leader until another is elected. When it resumes, it still acts as the leader, but must not return its old value.
. "$(dirname "$0")/common.sh"
require_program curl
use_local_cluster

step 'Write a key'
write value old
paused=$(leader)
address=$(node_field "$paused" rpc)

step "Pause its leader, $paused, and overwrite the key"
clean_up() { kv cluster resume "$paused" > /dev/null; }
kv cluster pause "$paused"
write value new

step "Resume $paused, and read the key through it"
kv cluster resume "$paused"
for _ in 1 2 3 4 5; do BASE_KV_ENDPOINTS=$address expect_value value new; done
echo "PASS: the former leader $paused never returned the old value"
