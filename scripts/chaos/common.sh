# Sourced by the scripts in this directory, which docs/break-it.md describes.
set -euo pipefail

base_kv=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/bin/base-kv.mjs
# A script writes only under this prefix, so that it neither overwrites a user's keys nor counts those of an earlier run.
prefix=chaos/$(date +%s)-$$/

# The commands that base-kv suggests begin with the value of `_`.
node_as_kv() { env _="${base_kv/#"$PWD"\//./}" node "$@"; }
kv() { node_as_kv "$base_kv" "$@"; }

# Announces a step, and remembers it for the verdict.
step() {
  current_step=$1
  echo "== $1"
}

# A script redefines this to end its fault, also if a step fails or the user interrupts it.
clean_up() { :; }

finish() {
  local code=$?
  clean_up || true
  case $code in
    0) ;;
    130) echo "Interrupted during this step: $current_step" ;;
    *) echo "FAIL: this step ended with exit code $code: $current_step" ;;
  esac
}
trap finish EXIT
trap 'exit 130' INT TERM

# Ends the script without a verdict, because nothing has been tested.
lacks() {
  trap - EXIT
  echo "This script needs $1." >&2
  exit 78
}
require_root() { [ "$(id -u)" = 0 ] || lacks root; }
require_program() { command -v "$1" > /dev/null || lacks "$1"; }

# Prints a JavaScript expression, in which `json` is the standard input.
from_json() { node -p "const json = JSON.parse(fs.readFileSync(0, 'utf8')); $1"; }

# Exit code 69 means that a range has no leader, as after a fault. The nodes are still listed.
cluster_status() { kv cluster status -o json || [ $? = 69 ]; }

# The arguments go to `cluster up`. Requests then go to this cluster, even if the user's environment names another.
use_local_cluster() {
  step 'Start the local cluster, unless it is running (a Compose cluster must not hold its ports)'
  kv cluster up --detach "$@" > /dev/null
  local status
  status=$(cluster_status)
  nodes=$(from_json 'json.nodes.map((node) => node.name).join(" ")' <<< "$status")
  BASE_KV_ENDPOINTS=$(from_json 'json.nodes.map((node) => node.rpc).join()' <<< "$status")
  export BASE_KV_ENDPOINTS
}

# Prints a field of a node, such as `rpc` or `admin`.
node_field() { cluster_status | from_json "json.nodes.find((node) => node.name === '$1').$2"; }

# Prints the node that leads the range of this script's keys. Waits up to 30 s for an election.
leader() {
  local status admin route port deadline=$((SECONDS + 30))
  while ((SECONDS < deadline)); do
    status=$(cluster_status) || return
    for admin in $(from_json 'json.nodes.flatMap((node) => (node.state === "up" ? node.admin : [])).join(" ")' <<< "$status"); do
      route=$(curl -fs --max-time 2 "$admin/store/routes?key=$prefix") || continue
      port=$(from_json 'String(json.leader.port)' <<< "$route")
      # A node names a failed leader until it hears of the successor.
      from_json "json.nodes.find((node) => node.state === 'up' && node.rpc.endsWith(':$port'))?.name ?? process.exit(1)" <<< "$status" && return
    done
    sleep 0.5
  done
  echo 'No running node leads the range. A majority of the nodes must be up.' >&2
  return 69
}

write() { kv put "$prefix$1" "$2" --timeout 20s -o table; }

# Usage: with_outage NODE COMMAND…. Writes through NODE every 10 ms while the `base-kv` command runs, and until a later write succeeds.
# Then prints the longest time without an acknowledged write.
with_outage() {
  local url
  if [ "$(node_field "$1" state)" != up ]; then
    echo "with_outage cannot write through $1, which is not up." >&2
    return 2
  fi
  url=http://$(node_field "$1" admin)/kv/${prefix}probe
  shift
  node_as_kv --input-type=module - "$url" "$base_kv" "$@" << 'JS'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
const [url, ...command] = process.argv.slice(2)
const put = () =>
  fetch(url, { method: 'PUT', body: 'probe', signal: AbortSignal.timeout(10_000) }).then((reply) => reply.text().then(() => reply.ok), () => false)
await put()
let [acknowledgedMs, outageMs, code] = [performance.now(), 0, null]
once(spawn(process.execPath, command, { stdio: ['ignore', 'inherit', 'inherit'] }), 'exit').then(([exitCode]) => (code = exitCode ?? 1))
for (let isOver = false; !isOver; await sleep(10)) {
  const hadEnded = code !== null
  const isAcknowledged = await put()
  outageMs = Math.max(outageMs, performance.now() - acknowledgedMs)
  if (isAcknowledged) acknowledgedMs = performance.now()
  isOver = hadEnded && (isAcknowledged || outageMs > 10_000)
  if (isOver) console.log(`longest time without an acknowledged write: ${isAcknowledged ? '' : 'at least '}${Math.round(outageMs)} ms`)
}
process.exit(code)
JS
}

expect_value() {
  local found
  found=$(kv get "$prefix$1" --timeout 20s -o raw)
  echo "$1 is $found"
  [ "$found" = "$2" ]
}
