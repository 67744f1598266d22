"""An idempotent producer of librdkafka: timed_writer.py BOOTSTRAP TOPIC PARTITIONS RECORDS_PER_SECOND RECORD_BYTES.

It writes to the partitions in turn, whether or not earlier records are acknowledged. timed-writer.ts sends its commands.
"""

import itertools
import json
import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition

bootstrap, topic = sys.argv[1:3]
partitions, rate, record_bytes = map(int, sys.argv[3:])
# Lingering would add to each latency, and costs librdkafka much CPU time.
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 0})
records = []
errors = []
ending = threading.Event()
groups = []


def now_ms():
    return time.time() * 1000


def on_delivery(error, message):
    if error is None:
        records[int(message.value())].update(ackedAt=now_ms(), offset=message.offset())
    else:
        errors.append(str(error))


def deliver():
    while not ending.is_set():
        producer.poll(0.5)


def write():
    start = now_ms()
    for number in itertools.count():
        planned = start + number * 1000 / rate
        if ending.wait(max(planned - now_ms(), 0) / 1000):
            delivering.join()
            producer.flush()
            return
        records.append({"partition": number % partitions, "plannedAt": planned})
        value = str(number).ljust(record_bytes)
        producer.produce(topic, value, partition=number % partitions, on_delivery=on_delivery)


def read_in_group():
    """Ends when it has read and committed all acknowledged records."""
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "bystander", "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while writing.is_alive() or any("ackedAt" in one and "readAt" not in one for one in records):
        message = consumer.poll(0.1)
        if message is not None and message.error() is None:
            records[int(message.value())].setdefault("readAt", now_ms())
    try:
        consumer.commit(offsets=consumer.position(consumer.assignment()), asynchronous=False)
    except KafkaException as error:
        errors.append(str(error))
    consumer.close()


def stored_offsets():
    """The offsets at which a consumer finds each record, by its number."""
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "audit", "enable.partition.eof": True, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, one, OFFSET_BEGINNING) for one in range(partitions)])
    found, ended = {}, set()
    while len(ended) < partitions:
        message = consumer.poll()
        if message.error() is None:
            found.setdefault(int(message.value()), []).append(message.offset())
        elif message.error().code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
    consumer.close()
    return found


def audit():
    ending.set()
    writing.join()
    for group in groups:
        group.join()
    found = stored_offsets()
    acked = [(number, one["offset"]) for number, one in enumerate(records) if "ackedAt" in one]
    return {
        "acknowledged": len(acked),
        "lost": sum(number not in found for number, _ in acked),
        # librdkafka knows no offset if a broker has answered that a retry is a duplicate.
        "moved": sum(offset is not None and offset not in found.get(number, [offset]) for number, offset in acked),
        "repeated": sum(len(offsets) > 1 for offsets in found.values()),
        "errors": sorted(set(errors)),
    }


delivering = threading.Thread(target=deliver, daemon=True)
delivering.start()
writing = threading.Thread(target=write, daemon=True)
writing.start()
for line in sys.stdin:
    command = json.loads(line)
    if command["name"] == "audit":
        answer = audit()
    elif command["name"] == "read":
        groups.append(threading.Thread(target=read_in_group, daemon=True))
        groups[-1].start()
        answer = None
    else:
        answer = [dict(one) for one in list(records) if one["plannedAt"] >= command["since"]]
    print(json.dumps({"id": command["id"], "answer": answer}), flush=True)
