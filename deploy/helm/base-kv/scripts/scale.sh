# Usage: scale.sh down|up NODE...
# Prepares the cluster for a change of replicaCount. A failure stops the upgrade before any pod is removed.
set -u

# The cluster does not know the node: its pod never ran, or it was removed and its decommission is now cancelled.
NOT_FOUND=3

# Usage: change ACTION NODE OPTION...
change() {
  base-kv node "$@" -o table || [ $? -eq $NOT_FOUND ]
}

direction=$1
shift
if [ "$direction" = down ]; then
  # Mark all nodes first, so that no replica moves to a node that leaves next.
  for node; do change decommission "$node" --no-wait --timeout 1m || exit 1; done
  for node; do change decommission "$node" --timeout 24h || exit 1; done
else
  # Never fails: the returning nodes may be what the cluster needs to regain a quorum.
  for node; do
    change undrain "$node" --no-wait --timeout 30s || echo "if $node starts as decommissioned, run: base-kv node undrain $node" >&2
  done
fi
