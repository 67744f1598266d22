#!/bin/bash
# The default command. As in Bitnami's image, the user's scripts run before the broker.
set -e
for script in /docker-entrypoint-initdb.d/*.sh; do
  # shellcheck disable=SC1090
  if [[ -x $script ]]; then "$script"; elif [[ -f $script ]]; then . "$script"; fi
done
exec /opt/caudal/image/launch.sh
