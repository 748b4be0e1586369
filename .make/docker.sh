# Functions for scripts that need a Docker engine and images. Set `work` to a scratch folder, then source this file.
firewalls="iptables ip6tables"
daemon=""
new_paths=""
network_saved=""

save_network() {
    for rules in $firewalls; do
        "$rules-save" >"$work/$rules" 2>/dev/null || true
        # Add the missing tables, so that restoring empties them.
        grep -q '^\*filter' "$work/$rules" || printf '*filter\n:FORWARD ACCEPT [0:0]\nCOMMIT\n' >>"$work/$rules"
        grep -q '^\*nat' "$work/$rules" || printf '*nat\nCOMMIT\n' >>"$work/$rules"
        grep -q '^\*raw' "$work/$rules" || printf '*raw\nCOMMIT\n' >>"$work/$rules"
    done
    rm -f "$work/had-docker0"; ip link show docker0 >/dev/null 2>&1 && touch "$work/had-docker0"
    forwarding=$(sysctl -n net.ipv4.ip_forward)
    network_saved=yes
}

restore_network() {
    [ -e "$work/had-docker0" ] || ip link delete docker0 2>/dev/null || true
    for rules in $firewalls; do "$rules-restore" <"$work/$rules" 2>/dev/null || true; done
    sysctl -q -w "net.ipv4.ip_forward=$forwarding" || true
}

# Use the running engine; as root with dockerd installed, start a private one. Without either, exit with 3.
# After `start_engine host`, containers need `--network host`, and a private engine leaves the firewall alone.
start_engine() {
    if docker info >/dev/null 2>&1; then return; fi
    if [ "$(id -u)" != 0 ] || ! command -v dockerd >/dev/null; then
        echo "skipped: no Docker engine answers here (on Debian: apt-get install docker.io docker-compose, and run this as root)" >&2
        exit 3
    fi
    echo "==> starting a private Docker engine" >&2
    options=""
    if [ "${1:-}" = host ]; then
        options="--iptables=false --ip6tables=false --ip-forward=false --ip-masq=false"
        # With this option, dockerd would delete the bridge of another engine.
        ip link show docker0 >/dev/null 2>&1 || options="$options --bridge=none"
    else
        save_network
    fi
    for path in /etc/docker/key.json /opt/containerd /run/containerd /run/docker; do
        [ -e "$path" ] || new_paths="$new_paths $path"
    done
    # Not below `work`: the path of a socket can have only 104 characters.
    sockets=$(mktemp -d /tmp/sightline-docker.XXXXXX)
    # shellcheck disable=SC2086  # several options, or none
    dockerd $options --data-root "$work/data" --exec-root "$sockets/exec" --pidfile "$work/pid" --host "unix://$sockets/sock" >"$work/dockerd.log" 2>&1 &
    daemon=$!
    export DOCKER_HOST="unix://$sockets/sock"
    for _ in $(seq 100); do docker info >/dev/null 2>&1 && break; sleep 0.2; done
    docker info >/dev/null 2>&1 || { tail -n 5 "$work/dockerd.log" >&2; echo "error: dockerd did not start" >&2; exit 2; }
}

# An engine leaves its bridge, its firewall rules, a mount, a key and empty folders when it ends.
stop_engine() {
    [ -n "$daemon" ] || return 0
    kill "$daemon" 2>/dev/null && wait "$daemon" 2>/dev/null || true
    umount "$sockets/exec/netns/default" 2>/dev/null || true
    rm -rf "$sockets" || true
    [ -z "$network_saved" ] || restore_network
    for path in $new_paths; do find "$path" \( -name key.json -o -type d -empty \) -delete 2>/dev/null || true; done
}

pull_image() { [ -z "${SIGHTLINE_DEBOOTSTRAP:-}" ] && docker pull --quiet "$1" >/dev/null 2>&1; }

# If a mirror has a private CA, builds need the host's CA bundle.
copy_ca_bundle() {
    bundle=${PIP_CERT:-${SSL_CERT_FILE:-}}
    if [ -n "$bundle" ] && [ -f "$bundle" ]; then mkdir -p .docker && cp "$bundle" .docker/ca-bundle.crt; fi
}

# build_base IMAGE [PACKAGES]: Debian with conda-forge's Python and these packages (with commas; default: PostgreSQL and Redis).
# SIGHTLINE_ROOTFS names a folder that keeps its files.
build_base() {
    if ! docker image inspect "$1" >/dev/null 2>&1; then
        echo "==> making a base image with debootstrap" >&2
        root=${SIGHTLINE_ROOTFS:-$work/rootfs}
        packages=${2-postgresql,redis-server}
        # debootstrap removes its own folder when it has finished.
        if [ ! -d "$root/usr" ] || [ -d "$root/debootstrap" ]; then
            debootstrap --variant=minbase --include="ca-certificates${packages:+,$packages}" bookworm "$root" >"$work/debootstrap.log" 2>&1 \
                || { tail -n 3 "$work/debootstrap.log" >&2; exit 2; }
        fi
        # Debian's own Python is too old.
        if [ ! -L "$root/usr/local/bin/python3" ]; then
            micromamba create --yes --prefix "$root/opt/python" --relocate-prefix /opt/python --always-copy --override-channels \
                --channel conda-forge "python=$(cat .python-version)" >"$work/python.log" 2>&1 || { tail -n 3 "$work/python.log" >&2; exit 2; }
            ln -s /opt/python/bin/python3 "$root/usr/local/bin/python3"
        fi
        tar -C "$root" --exclude=./var/cache/apt/archives --exclude='./var/lib/apt/lists/*_*' --exclude=./usr/share/doc --exclude=./usr/share/man --exclude=./usr/share/locale -c . \
            | docker import - "$1" >/dev/null
    fi
}

# build_stores BASE IMAGE: one image in place of those of PostgreSQL and Redis.
build_stores() {
    tar -c tests/e2e/compose | docker build --quiet --build-arg BASE_IMAGE="$1" \
        --file tests/e2e/compose/stores.Dockerfile --tag "$2" - >/dev/null
}
