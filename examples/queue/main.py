"""Three workers share one partition. Each job is done, or is in the dead-letter topic with its payload.

A worker accepts a job after its work. It releases a job that has failed for now, and rejects one that can never succeed.

--accept-first    accepts each job before the work, as a consumer with automatic commits does.
"""
import os
import sys
import threading
import time

from confluent_kafka import AcknowledgeType, Consumer, KafkaException, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

BOOTSTRAP = {"bootstrap.servers": os.environ.get("KAFKA_BOOTSTRAP_SERVERS", "127.0.0.1:9092")}
NAME = f"jobs-{int(time.time() * 1000)}"
DEAD_LETTERS = f"dlq.{NAME}"
JOBS = 60
WORKERS = 3
INVALID = {13, 42}
FAIL_ONCE = {5, 25, 45}
LIMIT_S = 120

done_by: dict[int, int] = {}
finished: set[int] = set()
deadline = time.monotonic() + LIMIT_S


def create_queue() -> None:
    admin = AdminClient(BOOTSTRAP)
    topics = [NewTopic(NAME, 1), NewTopic(DEAD_LETTERS, 1, config={"errors.deadletterqueue.group.enable": "true"})]
    for created in admin.create_topics(topics).values():
        created.result()
    # These are settings of the group, not of its clients.
    settings = {
        "share.auto.offset.reset": "earliest",
        "errors.deadletterqueue.topic.name": DEAD_LETTERS,
        "errors.deadletterqueue.copy.record.enable": "true",
    }
    entries = [ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET) for name, value in settings.items()]
    group = ConfigResource(ResourceType.GROUP, NAME, incremental_configs=entries)
    admin.incremental_alter_configs([group])[group].result()
    producer = Producer({**BOOTSTRAP, "enable.idempotence": True})
    for job in range(JOBS):
        producer.produce(NAME, value=str(job))
    producer.flush()


def run_job(worker: int, job: int, delivery: int) -> AcknowledgeType:
    time.sleep(0.1)
    if job in INVALID:
        print(f"worker {worker}: job {job} is invalid")
        return AcknowledgeType.REJECT
    if job in FAIL_ONCE and delivery == 1:
        print(f"worker {worker}: job {job} has failed for now")
        return AcknowledgeType.RELEASE
    done_by[job] = worker
    return AcknowledgeType.ACCEPT


def commit(consumer: ShareConsumer) -> None:
    for error in consumer.commit_sync().values():
        if error is not None:
            raise error


def work(worker: int) -> None:
    settings = {"group.id": NAME, "share.acknowledgement.mode": "explicit", "max.poll.records": 1}
    with ShareConsumer({**BOOTSTRAP, **settings}) as consumer:
        consumer.subscribe([NAME])
        while len(finished) < JOBS and time.monotonic() < deadline:
            for message in consumer.poll(0.2):
                if message.error() is not None:
                    raise KafkaException(message.error())
                job = int(message.value())
                if "--accept-first" in sys.argv:
                    consumer.acknowledge(message, AcknowledgeType.ACCEPT)
                    commit(consumer)
                    run_job(worker, job, message.delivery_count())
                    finished.add(job)
                    continue
                result = run_job(worker, job, message.delivery_count())
                consumer.acknowledge(message, result)
                commit(consumer)
                if result != AcknowledgeType.RELEASE:
                    finished.add(job)


def read_dead_letters(expected: int) -> set[int]:
    """The broker writes a dead letter shortly after the rejection."""
    consumer = Consumer({**BOOTSTRAP, "group.id": DEAD_LETTERS, "enable.auto.commit": False})
    consumer.assign([TopicPartition(DEAD_LETTERS, 0, 0)])
    jobs: set[int] = set()
    while len(jobs) < expected and (message := consumer.poll(LIMIT_S if "--accept-first" not in sys.argv else 2)) is not None:
        jobs.add(int(message.value()))
    consumer.close()
    return jobs


create_queue()
threads = [threading.Thread(target=work, args=(worker,)) for worker in range(WORKERS)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()

dead = read_dead_letters(len(INVALID))
lost = set(range(JOBS)) - done_by.keys() - dead
print(f"{len(done_by)} jobs done by {len(set(done_by.values()))} workers on one partition; dead letters: {sorted(dead)}")
if lost or dead != INVALID:
    print(f"BROKEN: jobs {sorted(lost)} are neither done nor dead letters")
    sys.exit(1)
print("OK: each job is done or is a dead letter")
