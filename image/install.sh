#!/bin/bash
# The last step of the Dockerfile. It runs as root on the target platform, creates the folders and commands of Kafka's images, and
# starts Caudal once.
set -euo pipefail
image=/opt/caudal/image
# The modes in a clone depend on the umask, and on Windows there are none.
chmod -R a+rX,go-w /opt/caudal/{bin,dist,image,package.json,LICENSE}
chmod a+x /opt/caudal/bin/caudal $image/*.sh $image/confluent/*

# link TARGET NAME...
link() { for name in "${@:2}"; do mkdir -p "${name%/*}/" && ln -s "$1" "$name"; done; }
link_tool() { link "$1" {/usr/bin,/opt/kafka/bin,/opt/bitnami/kafka/bin}/"$2"{,.sh}; }

while read -r tool; do link_tool $image/kafka-tool.sh "$tool"; done <$image/kafka-tools.txt
for tool in kafka-storage kafka-server-start zookeeper-server-start; do link_tool $image/$tool.sh $tool; done
link $image/cub.sh /usr/bin/cub
link /opt/caudal/bin/caudal /usr/local/bin/caudal
link $image/entrypoint.sh /__cacert_entrypoint.sh /entrypoint.sh /opt/bitnami/scripts/kafka/entrypoint.sh
link $image/run.sh /etc/kafka/docker/run /run.sh /opt/bitnami/scripts/kafka/run.sh
link $image/launch.sh /etc/kafka/docker/launch /etc/confluent/docker/launch
# Apache's image works in /, so its health checks call ./opt/kafka/bin/NAME.
link /opt /srv/caudal/opt

# A new volume gets the owner of its mount point. Group 0 is for `user: 1001`, as in Bitnami's image, and for OpenShift.
install -d -o 1000 -g 0 -m 0770 /var/lib/caudal /var/lib/kafka{,/data} /bitnami{,/kafka,/kafka/data} /tmp/{kraft-combined-logs,kafka-logs}
install -d -o 1000 -g 0 -m 0775 /srv/caudal /etc/kafka{,/secrets,/new-users} /etc/confluent/docker /mnt/shared/config /opt/{,bitnami/}kafka/config
# Testcontainers edits these.
install -o 1000 -g 0 -m 0775 $image/confluent/* /etc/confluent/docker

# npm skips an optional package that it cannot install. That must fail the build, not the first compressed batch.
cd /opt/caudal
node -e 'for (const name of ["snappy", "lz4-napi", "@node-rs/crc32"]) require(name)'

# A short run leaves V8's compiled code, so that containers start sooner. It fits only the same Node and the same user.
install -d -o 1000 -g 1000 build
as_user=(setpriv --reuid 1000 --regid 1000 --clear-groups)
coproc "${as_user[@]}" bin/caudal broker --data-dir /tmp/first-run --listener 127.0.0.1:0
broker=$COPROC_PID
exec {output}<&"${COPROC[0]}"
until [[ ${line-} =~ ^caudal\ ready\ kafka=([^ ]+) ]]; do read -r -t 120 -u $output line; done
"${as_user[@]}" kafka-topics --bootstrap-server "${BASH_REMATCH[1]}" --list
kill "$broker"
wait "$broker"
rm -rf /tmp/first-run
chown -R 0:0 build
chmod -R a+rX build
