#!/bin/bash
# Caudal needs no ZooKeeper, and this is none. Testcontainers starts one beside the broker, and may wait until its port is open.
port=$(sed -n 's/^clientPort=\([0-9]*\).*/\1/p' "${1:-/dev/null}")
echo "Caudal needs no ZooKeeper. Port ${port:=2181} is open, but serves nothing."
exec nc -dkl "$port" >/dev/null
