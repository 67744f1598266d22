#!/bin/bash
# Kafka's storage tool. A broker formats its own folder, so `format` only stores the cluster id and the first users for launch.sh.
set -eu
fail() { echo "kafka-storage: $1" >&2 && exit 1; }

case ${1-} in
  # Like Kafka's, the id never starts with a dash.
  random-uuid) exec node -p 'let id; do id = crypto.randomBytes(16).toString("base64url"); while (id[0] === "-"); id' ;;
  format) shift ;;
  *) fail "this image has the commands format and random-uuid, not '${1-}'" ;;
esac

id='' users=()
while (($#)); do
  if [[ $1 == --*=* ]]; then set -- "${1%%=*}" "${1#*=}" "${@:2}"; fi
  case $1 in
    -g | --ignore-formatted | -s | --standalone | -N | --no-initial-controllers) shift && continue ;;
    -t | --cluster-id) id=${2-} ;;
    -S | --add-scram) users+=(--add-scram "${2-}") ;;
    -c | --config) ;;
    *) fail "format does not support $1" ;;
  esac
  shift 2 || fail "$1 needs a value"
done
[[ -n $id ]] || fail 'format needs --cluster-id'
umask 077
printf '%s\0' "$id" "${users[@]}" >/etc/kafka/format
echo "The broker formats a new data folder at its start, with the cluster id $id."
