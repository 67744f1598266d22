#!/usr/bin/env bash
# Starts a node: the first process in its own mount, process and network namespaces (node.ts). When it ends, the kernel ends every
# process and mount of the node, including containers. Tests simulate a power loss in this way.
#   boot.sh FOLDER ADDRESS GATEWAY PODS CONTAINERD KUBELET KUBE_PROXY     (the last three are command lines)
set -euo pipefail
folder=$1 address=$2 gateway=$3 pods=$4

mount --make-rshared /
# /run is lost with the power; /var/lib and /var/log are on the disk of the node.
mount -t tmpfs tmpfs /run
mkdir -p /run/netns "$folder"/disk/{lib,log}
mount --bind "$folder/disk/lib" /var/lib
mount --bind "$folder/disk/log" /var/log
# The kubelet changes these kernel parameters. It gets copies, so that this machine keeps its own values.
for parameter in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys \
  kernel/keys/root_maxbytes; do
  copy=/run/sysctl-${parameter//\//-}
  cat "/proc/sys/$parameter" >"$copy"
  mount --bind "$copy" "/proc/sys/$parameter"
done

until ip link show eth0 >/dev/null 2>&1; do sleep 0.02; done
ip link set lo up
ip addr add "$address/24" dev eth0
ip link set eth0 up
ip route add default via "$gateway"
# Packets to a deleted pod are rejected. Without this route, they would be sent in a loop.
ip route add unreachable "$pods"
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0 net.ipv4.tcp_orphan_retries=1

start() { # COMMAND_LINE: runs it in the background, with its own log file
  local program=${1%% *}
  $1 >>"$folder/${program##*/}.log" 2>&1 </dev/null &
}
start "$5"
# The kubelet exits if there is no container runtime.
until [ -S /run/containerd/containerd.sock ]; do sleep 0.02; done
start "$6"
start "$7"
# If one of the programs ends, the node ends.
wait -n
