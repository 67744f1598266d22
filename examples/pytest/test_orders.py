"""A test that uses the fixture of conftest.py."""

from confluent_kafka import Consumer, Producer


def test_a_group_reads_an_order(bootstrap_servers):
    producer = Producer({"bootstrap.servers": bootstrap_servers})
    producer.produce("orders", key="alice", value="one book")
    assert producer.flush(60) == 0

    consumer = Consumer(
        {"bootstrap.servers": bootstrap_servers, "group.id": "billing", "auto.offset.reset": "earliest"}
    )
    try:
        consumer.subscribe(["orders"])
        record = consumer.poll(60)
    finally:
        consumer.close()
    assert (record.key(), record.value()) == (b"alice", b"one book")
