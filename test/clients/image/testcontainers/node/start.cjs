// Starts an image with the Kafka module of Testcontainers for Node. See ../../testcontainers.test.ts for the protocol.
const { readFileSync } = require('node:fs');
const { text } = require('node:stream/consumers');
const { KafkaContainer } = require('@testcontainers/kafka');

const securePort = 9096;

/** With a keystore, the address is that of a listener with TLS and SCRAM. The module itself selects ZooKeeper or KRaft by the tag. */
async function main(image, _mode, keystore) {
  const container = new KafkaContainer(image);
  if (keystore !== undefined)
    container.withSaslSslListener({
      port: securePort,
      sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'app', password: 'app-secret' } },
      keystore: { content: readFileSync(keystore), passphrase: 'store-secret' },
    });
  await using kafka = await container.start();
  console.log(`bootstrap ${kafka.getHost()}:${kafka.getMappedPort(keystore === undefined ? 9093 : securePort)}`);
  await text(process.stdin);
}

void main(...process.argv.slice(2));
