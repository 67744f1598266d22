// The registry client of kafkajs. ../drivers.ts describes the requests and the replies. `write` uses the latest version.
const { createInterface } = require('node:readline');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

async function register(registry, { topic, type, schema, references }) {
  return registry.register({ type, schema, references }, { subject: `${topic}-value` });
}

async function write(registry, { topic, value }) {
  const bytes = await registry.encode(await registry.getLatestSchemaId(`${topic}-value`), value);
  return { bytes: bytes.toString('base64') };
}

async function read(registry, { bytes }) {
  return { value: await registry.decode(Buffer.from(bytes, 'base64')) };
}

async function main() {
  for await (const line of createInterface({ input: process.stdin })) {
    const request = JSON.parse(line);
    const registry = new SchemaRegistry({ host: request.url });
    const reply = await { register, write, read }[request.action](registry, request).catch((error) => ({
      error: error.message,
    }));
    console.log(JSON.stringify(reply));
  }
}

void main();
