#!/bin/bash
# Starts a broker in place of the start scripts of Kafka's images. The broker itself reads their variables. Arguments are flags of
# `caudal broker`. It sets neither the listeners nor log.dirs, so that the environment can.
set -eu

# The folder for the data if no setting names one. A folder that has data comes first, so that a new volume never hides it.
default_folder() {
  local mount mounts=' ' pair
  if [[ -e /var/lib/caudal/meta.properties ]]; then folder=/var/lib/caudal && return; fi
  folder=${CAUDAL_LOG_DIR:-${KAFKA_CFG_LOG_DIR:-${KAFKA_LOG_DIR:-}}}
  if [[ -n $folder ]]; then return; fi
  while read -r _ mount _; do mounts+="$mount "; done </proc/self/mounts
  # Each is a mount point, and the rest of the path that Kafka's images use in it.
  for pair in /var/lib/kafka/data: /var/lib/kafka:/data /bitnami/kafka/data: /bitnami/kafka:/data /bitnami:/kafka/data \
    /tmp/kraft-combined-logs: /tmp/kafka-logs:; do
    if [[ $mounts == *" ${pair%:*} "* ]]; then folder=${pair/:/} && return; fi
  done
  folder=/var/lib/caudal
}

default_folder
flags=(--set "log.dir=$folder")
[[ -v CAUDAL_ADMIN_LISTENER ]] || flags+=(--admin :9644)

# kafka-storage.sh has left the cluster id and the first users here. Unlike CLUSTER_ID, this variable applies only to a new folder.
if [[ -f /etc/kafka/format ]]; then
  mapfile -d '' format </etc/kafka/format
  export KAFKA_CLUSTER_ID=${format[0]}
  flags+=("${format[@]:1}")
fi

export CAUDAL_KAFKA_START_LINES=1
# `kafka-configs --zookeeper` leaves users here.
export BROKER_NEW_USERS_FOLDER=/etc/kafka/new-users
exec /opt/caudal/bin/caudal broker "${flags[@]}" "$@"
