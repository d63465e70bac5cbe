#!/usr/bin/env bash
# Needs root and iptables. Blocks a node's TCP port five times. The argument is the port, by default that of n2.
. "$(dirname "$0")/common.sh"
require_program iptables
require_root
use_local_cluster

step 'Check that the port belongs to a node'
address=$(node_field n2 rpc)
port=${1-${address##*:}}
[[ $BASE_KV_ENDPOINTS, == *":$port,"* ]] || exit 2

rule=(-i lo -p tcp --dport "$port" -j DROP)
clean_up() { iptables -D INPUT "${rule[@]}" 2> /dev/null; }
for round in 1 2 3 4 5; do
  step "Block port $port, write a key, and unblock the port ($round of 5)"
  iptables -I INPUT "${rule[@]}"
  sleep 2
  write round "$round"
  iptables -D INPUT "${rule[@]}"
  sleep 1
  expect_value round "$round"
done
echo "PASS: every write succeeded while port $port was blocked"
