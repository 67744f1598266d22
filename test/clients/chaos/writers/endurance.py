"""Writes with confluent-kafka for Python (librdkafka) until stdin ends; see README.md."""

import sys
import threading
import time

from confluent_kafka import Producer

IN_FLIGHT_MAX = 4000

_, mode, bootstrap, name, base, rate, codec, targets = sys.argv
assert mode == "write"
base, rate = int(base), float(rate)
targets = [(topic, int(partition)) for topic, partition in (t.rsplit(":", 1) for t in targets.split(","))]

stopping = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), stopping.set()), daemon=True).start()


def say(line):
    sys.stdout.write(line + "\n")


def on_error(error):
    if error.fatal():
        say(f"! {error}")
    elif stopping.is_set():
        say(f"error during the flush: {error}")


times = {
    "linger.ms": 5,
    "message.timeout.ms": 0,
    "request.timeout.ms": 5000,
    "socket.timeout.ms": 5000,
    "reconnect.backoff.ms": 20,
    "reconnect.backoff.max.ms": 100,
    "retry.backoff.ms": 20,
    "retry.backoff.max.ms": 100,
}
producer = Producer(
    {
        "bootstrap.servers": bootstrap,
        "client.id": name,
        "acks": "all",
        "enable.idempotence": True,
        "compression.type": codec,
        **({} if name.startswith("default-") else times),
        "log_level": 0,
        "error_cb": on_error,
    }
)
in_flight = set()


def value_of(n):
    if n % 97 == 96:
        return None
    unit = f"{name}/{n} ".encode()
    size = 16 + n * 37 % 1200
    return (unit * (size // len(unit) + 1))[:size]


def delivered(n):
    def report(error, message):
        in_flight.remove(n)
        say(f"+ {n} {message.offset()}" if error is None else f"- {n} {error.code()} {error}")

    return report


n = 0
started = time.monotonic()
while not stopping.is_set():
    due = (time.monotonic() - started) * rate
    # After an outage of the broker, the writer does not catch up on all missed records at once.
    if due - n > IN_FLIGHT_MAX:
        started += (due - n - IN_FLIGHT_MAX) / rate
    while n < due and len(in_flight) < IN_FLIGHT_MAX and not stopping.is_set():
        topic, partition = targets[n % len(targets)]
        headers = [("n", str(n).encode())] + ([("empty", b"")] if n % 5 == 0 else [])
        producer.produce(
            topic,
            value=value_of(n),
            key=f"{name}/{n}".encode(),
            partition=partition,
            timestamp=base + n,
            headers=headers,
            on_delivery=delivered(n),
        )
        in_flight.add(n)
        n += 1
    # With a timeout, poll uses a third of a core while it waits.
    time.sleep(0.01)
    producer.poll(0)
    sys.stdout.flush()
while producer.flush(1) > 0:
    # If the flush never ends, the test's report shows these lines.
    partitions = sorted({targets[one % len(targets)] for one in in_flight})
    say(f"waiting for {len(in_flight)} of {n} records, first {sorted(in_flight)[:5]}, in {partitions}")
    sys.stdout.flush()
say("end")
sys.stdout.flush()
