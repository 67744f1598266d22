"""Starts an image with the Kafka module of Testcontainers for Python. See ../../testcontainers.test.ts for the protocol."""

import sys

from testcontainers.community.kafka import KafkaContainer

image, mode = sys.argv[1:]
container = KafkaContainer(image)
with container.with_kraft() if mode == "kraft" else container as kafka:
    print("bootstrap", kafka.get_bootstrap_server(), flush=True)
    sys.stdin.read()
