// Confluent's serializers for JavaScript. ../drivers.ts describes the requests and the replies.
const { createInterface } = require('node:readline');
const { createFileRegistry, createMutableRegistry, fromBinary, fromJson, toJson } = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');

const header = '__value_schema_id';
const classes = {
  AVRO: [confluent.AvroSerializer, confluent.AvroDeserializer],
  JSON: [confluent.JsonSerializer, confluent.JsonDeserializer],
  PROTOBUF: [confluent.ProtobufSerializer, confluent.ProtobufDeserializer],
};

const typesOf = ({ descriptors }) =>
  createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(descriptors, 'base64')));

async function register(client, { topic, type, schema, references }) {
  return { id: await client.register(`${topic}-value`, { schemaType: type, schema, references }) };
}

async function write(client, request) {
  const config = {
    autoRegisterSchemas: request.mode === 'register',
    useLatestVersion: request.mode === 'latest',
    validate: true,
    ...(request.usesHeader ? { schemaIdSerializer: confluent.HeaderSchemaIdSerializer } : {}),
  };
  let { value } = request;
  if (request.type === 'PROTOBUF') {
    const message = typesOf(request).getMessage(request.message);
    config.registry = createMutableRegistry(message);
    value = fromJson(message, value);
  }
  const [Serializer] = classes[request.type];
  const headers = {};
  const bytes = await new Serializer(client, confluent.SerdeType.VALUE, config).serialize(request.topic, value, headers);
  return { bytes: bytes.toString('base64'), header: headers[header]?.toString('base64') };
}

async function read(client, request) {
  const [, Deserializer] = classes[request.type];
  const headers = request.header === undefined ? {} : { [header]: Buffer.from(request.header, 'base64') };
  const reader = new Deserializer(client, confluent.SerdeType.VALUE, { validate: true });
  const value = await reader.deserialize(request.topic, Buffer.from(request.bytes, 'base64'), headers);
  if (request.type !== 'PROTOBUF') return { value };
  return { value: toJson(typesOf(request).getMessage(value.$typeName), value) };
}

async function main() {
  for await (const line of createInterface({ input: process.stdin })) {
    const request = JSON.parse(line);
    const basicAuthCredentials = request.login && { credentialsSource: 'USER_INFO', userInfo: request.login };
    const client = new confluent.SchemaRegistryClient({ baseURLs: [request.url], basicAuthCredentials });
    const reply = await { register, write, read }[request.action](client, request).catch((error) => ({
      error: `${error.errorCode ?? error.status ?? ''} ${error.message}`,
    }));
    console.log(JSON.stringify(reply));
  }
}

void main();
