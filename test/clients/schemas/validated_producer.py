"""Writes good and wrong records with librdkafka and Confluent's serializers: validated_producer.py BOOTSTRAP REGISTRY

The topic `orders` rejects wrong contents, and names its subjects after the record types. Prints the result of each step as JSON.
"""
import json
import sys

from confluent_kafka import KafkaException, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import struct_pb2

bootstrap, url = sys.argv[1:]
registry = SchemaRegistryClient({'url': url})
by_type = {'subject.name.strategy.type': 'TOPIC_RECORD'}
in_header = {**by_type, 'schema.id.serializer': header_schema_id_serializer}
avro = json.dumps({'type': 'record', 'name': 'Order', 'fields': [{'name': 'id', 'type': 'int'}]})
note = json.dumps({'title': 'Note', 'type': 'object', 'properties': {'id': {'type': 'integer'}}})


def serialized(serializer, value):
    context = SerializationContext('orders', MessageField.VALUE, [])
    return serializer(value, context), context.headers


def send(producer, records):
    """Sends the records in one batch. Returns the offset or the error of each."""
    results = [None] * len(records)
    producer.list_topics('orders', timeout=120)
    for index, (value, headers) in enumerate(records):
        def note_result(error, message, index=index):
            results[index] = message.offset() if error is None else error.name()
        producer.produce('orders', value, partition=0, headers=headers, on_delivery=note_result)
    producer.flush(240)
    return results


# ListValue is the third message of its file, so its records have message indexes.
values = struct_pb2.ListValue(values=[struct_pb2.Value(number_value=1)])
good = [
    record for config in (by_type, in_header) for record in (
        serialized(AvroSerializer(registry, avro, conf=config), {'id': 1}),
        serialized(JSONSerializer(note, registry, conf=config), {'id': 1}),
        serialized(ProtobufSerializer(struct_pb2.ListValue, registry, config), values))]
wrong = (good[1][0][:5] + b'{"id":"one"}', [])

settings = {'bootstrap.servers': bootstrap, 'client.id': 'billing', 'linger.ms': 30_000, 'compression.type': 'zstd'}
producer = Producer({**settings, 'enable.idempotence': True})
steps = {'good': send(producer, good), 'wrong': send(producer, [good[0], wrong]), 'after': send(producer, good[:1])}

producer = Producer({**settings, 'transactional.id': 'payments'})
producer.init_transactions(120)


def transact(record):
    producer.begin_transaction()
    send(producer, [record])
    try:
        producer.commit_transaction(120)
        return 'committed'
    except KafkaException as error:
        assert error.args[0].txn_requires_abort()
        producer.abort_transaction(120)
        return error.args[0].name()


steps['transactions'] = [transact(record) for record in (wrong, good[0], good[0])]
print(json.dumps(steps))
