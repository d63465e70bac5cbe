#!/usr/bin/env bash
# Needs root. Runs a temporary cluster on a disk that becomes nearly full. Writes are refused, and reads continue.
. "$(dirname "$0")/common.sh"
require_root

step 'Create a small disk'
BASE_KV_DATA=$(mktemp -d)
export BASE_KV_DATA
clean_up() {
  kv cluster down > /dev/null
  umount "$BASE_KV_DATA"
  rmdir "$BASE_KV_DATA"
}
mount -t tmpfs -o size=1g small-disk "$BASE_KV_DATA"
use_local_cluster --base-port 17700
write before written

step 'Shrink the disk, and expect a write to be refused'
mount -o remount,size=$(($(du -sm "$BASE_KV_DATA" | cut -f1) + 100))m "$BASE_KV_DATA"
# Nodes check their free space once a second.
for _ in $(seq 20); do
  answer=$(kv put "${prefix}during" written 2>&1) || break
  sleep 1
done
echo "$answer"
[[ $answer == *NO_SPACE* ]]

step 'Read from the full disk'
expect_value before written

step 'Enlarge the disk, and write again'
mount -o remount,size=1g "$BASE_KV_DATA"
for _ in $(seq 20); do
  write after written 2> /dev/null && break
  sleep 1
done
expect_value after written
echo 'PASS: writes were refused while the disk was nearly full, and reads were not'
