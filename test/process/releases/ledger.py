"""Writes transactions FIRST, FIRST + 1, ... with librdkafka until stdin ends, and prints the result of each one; see ledger.ts."""

import os
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

_, bootstrap, first = sys.argv
PATIENCE_SECONDS = 120
WATCHDOG_SECONDS = 10

stopping = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), stopping.set()), daemon=True).start()

common = {"bootstrap.servers": bootstrap, "log_level": 0, "reconnect.backoff.max.ms": 200, "retry.backoff.max.ms": 200}
producer = Producer({**common, "transactional.id": "ledger", "transaction.timeout.ms": 600_000})
group = Consumer({**common, "group.id": "ledger"}).consumer_group_metadata()


def call(method, *arguments):
    while True:
        try:
            return method(*arguments, PATIENCE_SECONDS)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def write(n):
    for partition in (n % 3, (n + 1) % 3):
        producer.produce("ledger", str(n), partition=partition)
    for key, value in (("newest", str(n)), (f"key-{n}", str(n)), (f"key-{n - 3}", None)):
        producer.produce("state", value, key)
    # This call of librdkafka may never return after the coordinator of the group has stopped, so docs/develop/transactions.md advises a
    # watchdog. The restarted program aborts this transaction, and writes it again.
    watchdog = threading.Timer(WATCHDOG_SECONDS, os.execv, (sys.executable, [sys.executable, __file__, bootstrap, str(n)]))
    watchdog.start()
    try:
        call(producer.send_offsets_to_transaction, [TopicPartition("ledger", 0, n)], group)
    finally:
        watchdog.cancel()
        watchdog.join()
    # Without this, an abort would drop the records before they reach a broker.
    producer.flush(PATIENCE_SECONDS)


call(producer.init_transactions)
n = int(first)
while not stopping.wait(0.05):
    producer.begin_transaction()
    commits = n % 4 != 3
    try:
        write(n)
        if commits:
            call(producer.commit_transaction)
    except KafkaException as failure:
        if not failure.args[0].txn_requires_abort():
            raise
        commits = False
    if not commits:
        call(producer.abort_transaction)
    print("committed" if commits else "aborted", n, flush=True)
    n += 1
