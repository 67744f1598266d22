"""Writes and reads records with Confluent's serializers: confluent_serdes.py BOOTSTRAP REGISTRY write|read CASE...

Each case has a topic of its name. `write` produces its value. `read` checks that the second record of the topic has the same value.
"""
import datetime
import decimal
import json
import sys
import uuid

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import (
    Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format, timestamp_pb2

bootstrap, url, action, *cases = sys.argv[1:]
registry = SchemaRegistryClient({'url': url})
by_topic = {'subject.name.strategy.type': 'TOPIC'}
when = datetime.datetime(2024, 2, 29, 1, 2, 3, 456789, datetime.timezone.utc)


def with_reference(kind, schema, name, referenced):
    """Returns the schema with the other one as its reference."""
    subject = f'{kind}-{name}'
    registry.register_schema(subject, Schema(json.dumps(referenced), kind))
    return Schema(json.dumps(schema), kind, [SchemaReference(name, subject, 1)])


def avro(config, has_reference):
    customer = {'type': 'record', 'name': 'shop.Customer', 'fields': [{'name': 'name', 'type': 'string'}]}
    fields = {
        'id': 'long',
        'price': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 30, 'scale': 4},
        'at': {'type': 'long', 'logicalType': 'timestamp-micros'},
        'day': {'type': 'int', 'logicalType': 'date'},
        'ref': {'type': 'string', 'logicalType': 'uuid'},
        'state': {'type': 'enum', 'name': 'State', 'symbols': ['NEW', 'PAID']},
        'note': ['null', 'string'],
        'either': ['string', 'double'],
        'tags': {'type': 'map', 'values': {'type': 'array', 'items': 'int'}},
        'raw': 'bytes',
        'customer': 'shop.Customer' if has_reference else customer,
    }
    order = {'type': 'record', 'name': 'shop.Order', 'fields': [{'name': n, 'type': t} for n, t in fields.items()]}
    schema = with_reference('AVRO', order, 'shop.Customer', customer) if has_reference else json.dumps(order)
    value = {
        'id': 2**63 - 1, 'price': decimal.Decimal('-12345678901234567890123456.7891'), 'at': when, 'day': when.date(),
        'ref': uuid.UUID(int=7), 'state': 'PAID', 'note': 'ñ', 'either': 1.5, 'tags': {'a': [1, -2]}, 'raw': b'\0\xff',
        'customer': {'name': '<b>'},
    }
    return value, AvroSerializer(registry, schema, conf=config), AvroDeserializer(registry, conf=by_topic)


def raw_bytes(config, _has_reference):
    return b'\x02\xff', AvroSerializer(registry, '"bytes"', conf=config), AvroDeserializer(registry, conf=by_topic)


def json_schema(config, has_reference):
    count = {'type': 'integer', 'minimum': 0}
    order = {'title': 'Order', 'type': 'object', 'properties': {'id': {'$ref': 'count.json'} if has_reference else count}}
    schema = with_reference('JSON', order, 'count.json', count) if has_reference else json.dumps(order)
    reader = JSONDeserializer(None, schema_registry_client=registry, conf=by_topic)
    return {'id': 2**64 + 1}, JSONSerializer(schema, registry, conf=config), reader


def protobuf(config, has_reference):
    """The message is nested in the second one of its file, after a map. The descriptors stand for the output of protoc."""
    customer = 'message_type { name: "Customer" field { name: "name" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING } }'
    tags = '''field { name: "tags" number: 5 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: "TagsEntry" }
        nested_type { name: "TagsEntry" options { map_entry: true }
          field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
          field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_INT64 } }'''
    order = f'''dependency: "google/protobuf/timestamp.proto"
        {'dependency: "customer.proto" message_type { name: "First" }' if has_reference else customer}
        message_type {{ name: "Events" {tags} nested_type {{ name: "Order" {tags}
          field {{ name: "order_id" number: 1 label: LABEL_OPTIONAL type: TYPE_UINT64 }}
          field {{ name: "change" number: 2 label: LABEL_OPTIONAL type: TYPE_SINT64 }}
          field {{ name: "at" number: 3 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" }}
          field {{ name: "customer" number: 4 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Customer" }} }} }}'''
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    for name, body in ([('customer', customer)] if has_reference else []) + [('order', order)]:
        text = f'name: "{name}.proto" package: "shop" syntax: "proto3" {body}'
        pool.AddSerializedFile(text_format.Parse(text, descriptor_pb2.FileDescriptorProto()).SerializeToString())
    message = message_factory.GetMessageClass(pool.FindMessageTypeByName('shop.Events.Order'))
    value = message(order_id=2**64 - 1, change=-2**63, at=when, customer={'name': '<b>'}, tags={'a': 2**53 + 1})
    return value, ProtobufSerializer(message, registry, config), ProtobufDeserializer(message, by_topic)


producer = Producer({'bootstrap.servers': bootstrap})
consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'unused', 'enable.auto.commit': False, 'fetch.wait.max.ms': 10})
for case in cases:
    config = {**by_topic, **({'schema.id.serializer': header_schema_id_serializer} if 'guid' in case else {})}
    formats = {'avro': avro, 'bytes': raw_bytes, 'json': json_schema, 'protobuf': protobuf}
    value, writer, reader = formats[case.split('-')[0]](config, 'reference' in case)
    if action == 'write':
        headers = []
        producer.produce(case, writer(value, SerializationContext(case, MessageField.VALUE, headers)), headers=headers, partition=0)
    else:
        consumer.assign([TopicPartition(case, 0, 1)])
        record = consumer.poll(120)
        found = reader(record.value(), SerializationContext(case, MessageField.VALUE))
        assert found == value, f'{case}: {found} is not {value}'
        print(case)
assert producer.flush(120) == 0
consumer.close()
