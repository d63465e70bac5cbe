# Usage: start.sh CONFIG_FILE, beside which the ConfigMap has the file host-names
# Derives the settings that differ between the pods of a StatefulSet, and becomes the node.
set -eu

ordinal=${BASE_KV_NODE_NAME##*-}
if [ "$ordinal" -lt "$BOOTSTRAP_VOTERS" ]; then
  export BASE_KV_BOOTSTRAP_EXPECT="$BOOTSTRAP_VOTERS"
else
  export BASE_KV_BOOTSTRAP_EXPECT=0
fi

# Kubernetes allows 253 characters in a machine's name, and node.machine 64.
if [ "${#MACHINE}" -gt 64 ]; then
  MACHINE=$(printf '%.55s-%.8s' "$MACHINE" "$(printf %s "$MACHINE" | sha256sum)")
fi
export BASE_KV_NODE_MACHINE="$MACHINE"

if [ -n "${ZONE_FILE:-}" ]; then
  BASE_KV_NODE_ZONE=$(cat "$ZONE_FILE")
  export BASE_KV_NODE_ZONE
fi

BASE_KV_ADMIN_HOST_NAMES=$(sed "s/<pod>/$BASE_KV_NODE_NAME/g" "$(dirname "$1")/host-names")
export BASE_KV_ADMIN_HOST_NAMES

exec base-kv node start --config "$1"
