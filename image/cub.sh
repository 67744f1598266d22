#!/bin/bash
# The commands of Confluent's `cub` that health checks and init containers call. They wait until a cluster has enough brokers, or until
# the port of ZooKeeper is open.
set -u
usage() { echo 'usage: cub kafka-ready -b HOST:PORT [-c CLIENT_PROPERTIES] BROKERS SECONDS, or cub zk-ready HOST:PORT SECONDS' >&2 && exit 2; }

if [[ ${1-} == zk-ready ]]; then
  [[ ${3-} =~ ^[1-9][0-9]*$ && ${2-} =~ ^([^:,/]+):([0-9]+) ]] || usage
  until nc -z -w 1 "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" 2>/dev/null; do
    if ((SECONDS >= $3)); then echo "cub: $2 is not open after $3 seconds" >&2 && exit 1; fi
    sleep 0.5
  done
  exit 0
fi

[[ ${1-} == kafka-ready ]] || usage
shift
servers='' config=() numbers=()
while (($#)); do
  if [[ $1 == --*=* ]]; then set -- "${1%%=*}" "${1#*=}" "${@:2}"; fi
  case $1 in
    -b | --bootstrap_broker_list) servers=${2-} ;;
    -c | --config) config=(--command-config "${2-}") ;;
    *) numbers+=("$1") && shift && continue ;;
  esac
  shift 2 || usage
done
[[ -n $servers && ${numbers[*]} =~ ^(0|[1-9][0-9]*)\ ([1-9][0-9]*)$ ]] || usage
expected=${BASH_REMATCH[1]} seconds=${BASH_REMATCH[2]}

found=0 answer=''
while left=$((seconds - SECONDS)) && ((left > 0)); do
  answer=$(timeout $left kafka-broker-api-versions --bootstrap-server "$servers" "${config[@]}" 2>&1)
  found=$(grep -c '(id: .*-> ($' <<<"$answer")
  if ((found > 0 && found >= expected)); then exit 0; fi
  sleep 0.5
done
if ((found == 0)) && [[ -n $answer ]]; then echo "$answer" >&2; fi
echo "cub: $servers has $found of $expected brokers after $seconds seconds" >&2
exit 1
