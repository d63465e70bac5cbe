# Usage: pre-stop.sh SECONDS
# Delays SIGTERM, for at most SECONDS, while a range needs this node for its quorum. Disruption budgets do not apply to
# rolling updates, and the StatefulSet controller may replace a pod while another is down.
set -u

deadline=$(($(date +%s) + $1))
inconclusive=0
while :; do
  # In an uninstall, the last pods would wait for each other until the deadline.
  if node "${0%/*}/is-uninstalled.mjs" "$BASE_KV_RPC_ADVERTISE"; then
    echo 'stopping: the release is uninstalled'
    exit 0
  fi
  answer=$(base-kv node can-stop "$BASE_KV_NODE_NAME" --timeout 10s -o json 2>&1) && exit 0
  case $answer in
    *'would lose its quorum'* | *'would need a voter'*) inconclusive=0 ;;
    # An election passes. If the cluster stays unreachable or has no quorum left to protect, waiting only delays the repair.
    *) inconclusive=$((inconclusive + 1)) ;;
  esac
  if [ "$inconclusive" -ge 3 ] || [ "$(date +%s)" -ge "$deadline" ]; then
    # Kubernetes shows the output of a failed hook in a FailedPreStopHook event.
    printf 'stopping although can-stop has not passed: %s\n' "$answer" >&2
    exit 1
  fi
  printf 'waiting: %s\n' "$answer"
  sleep 2
done
