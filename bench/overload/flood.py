"""Producers of librdkafka for an overload. flood.ts describes the arguments and the lines that this program reads and prints."""

import os
import select
import sys
import time

from confluent_kafka import Producer

servers, topic, record_bytes, acks, *login = sys.argv[1:]
config = {
    "bootstrap.servers": servers,
    "acks": acks,
    "enable.idempotence": acks == "all",
    "queue.buffering.max.kbytes": 32 * 1024,
    "delivery.report.only.error": True,
}
if login:
    config |= {"security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-256"}
    config |= zip(("ssl.ca.location", "sasl.username", "sasl.password"), login)
value = bytes(int(record_bytes))
# The time of the next record, by producer.
due_ns = {}
gap_ns = number = 0

while True:
    if select.select([sys.stdin], [], [], 0.01)[0]:
        line = sys.stdin.readline()
        if not line:
            # A regular exit would wait for the buffers.
            os._exit(0)
        count, gap_ns = map(int, line.split())
        while len(due_ns) < count:
            due_ns[Producer(config)] = time.monotonic_ns()
        print("started", flush=True)
    for producer, due in due_ns.items():
        producer.poll(0)
        now = time.monotonic_ns()
        due = max(due, now - 1_000_000_000)
        try:
            # At full speed, the buffer may never fill. The others must still get their turns.
            while due <= now and time.monotonic_ns() < now + 100_000_000:
                number += 1
                producer.produce(topic, value, number.to_bytes(8, "big"))
                due += gap_ns
        except BufferError:
            pass
        due_ns[producer] = due
