"""Confluent's serializers for Python. drivers.ts describes the requests and the replies."""
import base64
import json
import sys

from confluent_kafka.schema_registry import (
    Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

HEADER = '__value_schema_id'


def schema_of(request):
    references = [SchemaReference(**reference) for reference in request.get('references', [])]
    return Schema(request['schema'], request['type'], references)


def message_class(request):
    pool = descriptor_pool.DescriptorPool()
    for file in descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(request['descriptors'])).file:
        pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(request['message']))


def register(client, request):
    return {'id': client.register_schema(request['topic'] + '-value', schema_of(request))}


def write(client, request):
    config = {'auto.register.schemas': request['mode'] == 'register', 'use.latest.version': request['mode'] == 'latest'}
    if request.get('usesHeader'):
        config['schema.id.serializer'] = header_schema_id_serializer
    value = request['value']
    if request['type'] == 'PROTOBUF':
        message = message_class(request)
        value = json_format.ParseDict(value, message())
        writer = ProtobufSerializer(message, client, config)
    else:
        schema = None if request['mode'] == 'latest' else schema_of(request)
        is_avro = request['type'] == 'AVRO'
        writer = AvroSerializer(client, schema, conf=config) if is_avro else JSONSerializer(schema, client, conf=config)
    headers = []
    payload = writer(value, SerializationContext(request['topic'], MessageField.VALUE, headers))
    reply = {'bytes': base64.b64encode(payload).decode()}
    if headers:
        reply['header'] = base64.b64encode(dict(headers)[HEADER]).decode()
    return reply


def read(client, request):
    headers = [(HEADER, base64.b64decode(request['header']))] if 'header' in request else []
    context = SerializationContext(request['topic'], MessageField.VALUE, headers)
    payload = base64.b64decode(request['bytes'])
    if request['type'] == 'PROTOBUF':
        reader = ProtobufDeserializer(message_class(request), schema_registry_client=client)
        return {'value': json_format.MessageToDict(reader(payload, context))}
    is_avro = request['type'] == 'AVRO'
    reader = AvroDeserializer(client) if is_avro else JSONDeserializer(None, schema_registry_client=client)
    return {'value': reader(payload, context)}


def answer(request):
    login = {'basic.auth.user.info': request['login']} if 'login' in request else {}
    action = {'register': register, 'write': write, 'read': read}[request['action']]
    try:
        return action(SchemaRegistryClient({'url': request['url'], **login}), request)
    except Exception as error:
        return {'error': f'{type(error).__name__}: {error}'}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
