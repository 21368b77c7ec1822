# shellcheck shell=bash disable=SC2154
# Servers n1 to n3 and the agent n4 on a bridge, their bundles and an inventory. `run` sets root, image and stay.
set -Eeuo pipefail
(($$ == 1)) || { echo "start this with ./x e2e ansible, which gives it private namespaces" >&2 && exit 2; }
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND failed" >&2' ERR
trap '[[ $? == 0 || -z $stay ]] || { echo "staying in $PWD until Ctrl-C" && wait; }' EXIT
trap 'stay= && exit 130' TERM
# The caller holds standard input open for as long as it lives.
{ cat && kill $$; } <&0 &
exec </dev/null

mount -t tmpfs tmpfs /run
ip link set lo up
ip link add switch up type bridge
ip address add 10.84.0.254/24 dev switch

ssh-keygen -q -t ed25519 -N '' -f key
echo "* $(<"$image/tree/etc/ssh/ssh_host_ed25519_key.pub")" >known_hosts
cat >ssh_config <<END
User root
IdentityFile $PWD/key
UserKnownHostsFile $PWD/known_hosts
BatchMode yes
ConnectTimeout 120
ServerAliveInterval 30
END
cat >ansible.cfg <<END
[defaults]
inventory = inventory
remote_user = root
interpreter_python = /usr/bin/python3
timeout = 120
internal_poll_interval = 0.02
[ssh_connection]
pipelining = true
ssh_args = -F $PWD/ssh_config -o ControlMaster=auto -o ControlPersist=10m
control_path_dir = /run/ssh
END
export ANSIBLE_CONFIG=$PWD/ansible.cfg

rasctl init --cluster lab n1=10.84.0.1 n2=10.84.0.2 n3=10.84.0.3 n4=10.84.0.4 --servers 3 >init.log
for node in n1 n2 n3; do
    jq '.timing.profile = "calm"' cluster/admin/topology.json >"cluster/$node/topology.json" # the host may be busy
done
cp cluster/n1/topology.json cluster/admin/
printf '%s\n' '[all:vars]' "clusterras_bundles=$PWD/cluster" "clusterras_packages=$HOME/current" '[nodes]' >inventory

passed() { echo "ok   $1 ($SECONDS s)" | tee -a "$HOME/passed" && SECONDS=0; }
equal() { [[ $1 == "$2" ]] || { echo "line ${BASH_LINENO[0]}: expected '$2', got '$1'" >&2 && return 1; }; }
on() { ssh -F ssh_config "10.84.0.${1#n}" "${@:2}"; }
ask() { rasctl --credentials cluster/admin --timeout 30000 "$@"; }
shows() { equal "$(ask status --json | jq "$1")" true; }
all_up() { shows 'all(.members[]; .health == "up" and .voter and .open_incident == null)'; }

eventually() {
    local deadline=$((SECONDS + 900))
    until "$@" >last.log 2>&1; do
        ((SECONDS < deadline)) || { echo "line ${BASH_LINENO[0]}: timed out: $*: $(<last.log)" >&2 && return 1; }
        sleep 2
    done
}

# The output of the latest run is in play.log.
try_role() { ansible-playbook "$root/deploy/ansible/site.yml" "$@" 2>&1 | tee -a plays.log >play.log; }
role() { try_role "$@" || { grep -A8 -E '^(fatal|failed|ERROR)' play.log | cut -c1-2000 >&2 && return 1; }; }
changed_nodes() { awk '/ : ok=/ && !/changed=0 / { print $1 }' play.log | xargs; }

# refused MESSAGE OPTION...
refused() {
    ! try_role "${@:2}" || { echo "the role accepted ${*:2}" >&2 && return 1; }
    grep -qF -- "$1" play.log || { echo "expected '$1' in: $(grep -E '^(fatal|failed|ERROR)' play.log)" >&2 && return 1; }
}

# It shares this machine's kernel, so it gets no module, no kdump and no source that reads the kernel.
# start_container NODE [CONFIG]
start_container() {
    local hierarchy
    mkdir -p "$1"/{upper,work,root}
    mount -t overlay overlay -o "lowerdir=$image/tree,upperdir=$1/upper,workdir=$1/work" "$1/root"
    cp key.pub "$1/root/root/.ssh/authorized_keys"
    ip netns add "$1"
    ip link add "$1" up master switch type veth peer name eth0 netns "$1"
    ip -n "$1" -b - <<<$'link set lo up\nlink set eth0 up\n'"address add 10.84.0.${1#n}/24 dev eth0"
    echo "$1" >"$1/root/etc/hostname"
    sed -i 's/"sources": .*/"sources": [],/' "cluster/${2:-$1/rasd.json}"
    echo "$1 ansible_host=10.84.0.${1#n} clusterras_module=false clusterras_fix=false" >>inventory
    (
        # The caller removes the control groups that have the name of its directory.
        for hierarchy in /sys/fs/cgroup{,/systemd,/unified}; do
            [[ -e $hierarchy/cgroup.procs ]] || continue
            mkdir -p "$hierarchy/${HOME##*/}/${PWD##*/}-$1"
            echo "$BASHPID" >"$hierarchy/${HOME##*/}/${PWD##*/}-$1/cgroup.procs"
        done
        exec systemd-nspawn --boot --directory "$1/root" --machine "$1" --register=no --keep-unit --link-journal=no \
            --network-namespace-path "/run/netns/$1" --resolv-conf=off --console=read-only --drop-capability=CAP_SYS_BOOT \
            --rlimit=NOFILE="$(ulimit -Hn)" --rlimit=MEMLOCK="$(($(ulimit -Hl | sed s/unlimited/8192/) * 1024))"
    ) >"$1.log" 2>&1 &
}

start_guest() {
    cp --sparse=always "$image/disk.img" disk.img
    debugfs -w -R 'write key.pub root/.ssh/authorized_keys' 'disk.img?offset=1048576' >debugfs.log 2>&1
    ip tuntap add n3 mode tap
    ip link set n3 up master switch
    echo 'n3 ansible_host=10.84.0.3' >>inventory
    qemu-system-x86_64 -accel tcg,tb-size=512 -cpu Westmere,+rdrand -m 1024 -nodefaults -display none -vga std -serial file:n3.log \
        -drive file=disk.img,format=raw,if=virtio,cache=unsafe \
        -netdev tap,id=nic,ifname=n3,script=no,downscript=no -device virtio-net-pci,netdev=nic,romfile= >qemu.log 2>&1 &
}

await_nodes() { for node in n1 n2 n3; do eventually on "$node" true; done; }
