# Stand-ins for the hosts in the guides. Each host is a directory under $HOSTS, and its node listens on loopback.
# The caller sets HOSTS, NODE_BINARY, CLI_MAIN and BASE_PORT, and makes the guides' absolute paths relative.

localize() {
  local script=''
  for i in 1 2 3 4; do
    script+="s/n$i.example.com:7701/127.0.0.1:$((BASE_PORT + i))/g;"
    script+="s/n$i.example.com:8091/127.0.0.1:$((BASE_PORT + 390 + i))/g;"
  done
  sed "$script"
}

# `set -e` ignores failures inside && and || lists, so they are also recorded.
base-kv() {
  BASE_KV_ENDPOINTS=$(localize <<<"${BASE_KV_ENDPOINTS:-n1.example.com:7701}") "$NODE_BINARY" "$CLI_MAIN" "$@" && return
  echo "FAILED: base-kv $*" >&2
  return 1
}

curl() {
  local url
  url=$(localize <<<"${*: -1}")
  [[ $url == https://127.0.0.1:* ]] || { echo "FAILED: $url is not a test node" >&2; exit 1; }
  command curl --noproxy '*' "${@:1:$#-1}" "$url"
}

ssh() (
  # Machine m2 is the host of n2.
  host=${1/#m/n}
  export BASE_KV_NODE_MACHINE=m${host#n}
  shift
  mkdir -p "$HOSTS/$host"/{etc/systemd/system,var/lib/base-kv} && cd "$HOSTS/$host" || exit
  unset BASE_KV_ENDPOINTS BASE_KV_TLS_CA BASE_KV_TLS_CERT BASE_KV_TLS_KEY
  config=etc/base-kv/node.yaml
  if [[ -f $config ]]; then
    sed "s/0.0.0.0:/$host.example.com:/; s#dataDir: \./#dataDir: $PWD/#" $config | localize >localized
    mv localized $config
  fi
  eval "$*"
)

scp() {
  local target=${*: -1}
  cp "${@:1:$#-1}" "$HOSTS/${target/://}"
}

# Runs the unit file's ExecStart.
systemctl() {
  case $1 in
    start | enable)
      local arguments
      arguments=$(sed -n 's#^ExecStart=/usr/bin/env base-kv ##p' etc/systemd/system/base-kv.service)
      (
        "$NODE_BINARY" "$CLI_MAIN" $arguments &
        echo $! >pid
        wait $! || true
        rm pid
      ) >>journal 2>&1 </dev/null &
      ;;
    stop | disable | kill)
      kill -"$([[ $1 == kill ]] && echo KILL || echo TERM)" "$(cat pid)"
      while [[ -f pid ]]; do sleep 0.1; done
      ;;
    restart) systemctl stop && systemctl start ;;
    *) return 1 ;;
  esac
}

reboot() { systemctl restart; }

# Everything runs as the current user.
useradd() { :; }
chown() { :; }
sudo() { "${@:3}"; }
