#!/bin/bash
# Runs the translation of the Kafka tool by whose name this file is called.
name=${0##*/}
name=${name%.sh}
# Testcontainers for Node creates a user through the ZooKeeper of its container. Its broker has a plaintext listener on port 9092.
# It calls the tool without a shell, perhaps before the broker runs, and expects the user when the tool ends.
if [[ $PPID == 0 && $name == kafka-configs && ${2-} == --zookeeper && ${3-} == localhost:2181 ]]; then
  set -- "$1" --bootstrap-server localhost:9092 "${@:4}"
fi
export BROKER_NEW_USERS_FOLDER=/etc/kafka/new-users
exec /opt/caudal/bin/caudal kafka-tool "$name" "$@"
