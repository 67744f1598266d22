/** Writes up to 20 payments a second. The key is the account, and each account numbers its payments 1, 2, 3 and so on. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Producer, stringSerializers } from '@platformatic/kafka';

const brokers = process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? '127.0.0.1:9192,127.0.0.1:9292,127.0.0.1:9392';
const accounts = 20;

const producer = new Producer({
  clientId: 'payment-producer',
  bootstrapBrokers: brokers.split(','),
  serializers: stringSerializers,
  // The producer retries until a payment is acknowledged, and the brokers store it only once.
  idempotent: true,
  retries: true,
  retryDelay: 250,
  // With these two options, the client keeps looking for the new leader after a broker has failed.
  repeatOnStaleMetadata: false,
  metadataMaxAge: 1000,
});

for (let number = 1; ; number++) {
  for (let account = 1; account <= accounts; account++) {
    const message = { topic: 'payments', key: `account-${account}`, value: JSON.stringify({ number }) };
    await producer.send({ acks: -1, messages: [message] }); // -1 is acks=all
  }
  console.log(`${number * accounts} payments written`);
  await sleep(1000);
}
