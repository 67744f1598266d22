#!/bin/bash
# Kafka's start script: kafka-server-start FILE [--override KEY=VALUE]...
set -eu
usage() { echo "usage: kafka-server-start server.properties [--override KEY=VALUE]..." >&2 && exit 1; }
[[ $# -gt 0 && $1 != -* ]] || usage
export CAUDAL_CONFIG=$1
shift
flags=()
while (($#)); do
  [[ $1 == --override && $# -gt 1 ]] || usage
  flags+=(--set "$2")
  shift 2
done
exec /opt/caudal/image/launch.sh "${flags[@]}"
