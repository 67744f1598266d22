/** KafkaJS outside of Kubernetes, with nothing but the Secret of a User. It verifies the certificates and the names of the brokers. */
import kafkajs from 'kafkajs';
import type { StringMap } from '../../../operator/api/schema.ts';
import { secrets } from '../../../operator/runtime/resources.ts';
import { type Secret, textsOf } from '../../../operator/runtime/secrets.ts';
import { patienceMs } from '../../support/patience.ts';
import type { Kube } from './kube.ts';

export const secretOf = async (
  kube: Kube,
  name: string,
  holds: (texts: StringMap) => boolean = () => true,
): Promise<StringMap> => textsOf(await kube.until<Secret>(secrets, name, (secret) => holds(textsOf(secret))));

export interface SecureSend {
  readonly bootstrap: string;
  readonly secret: StringMap;
  readonly topic: string;
  readonly retries?: number;
}

function kafkaOf({ bootstrap, secret, retries = 0 }: SecureSend): kafkajs.Kafka {
  const { username = '', password, 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key } = secret;
  return new kafkajs.Kafka({
    brokers: bootstrap.split(','),
    ssl: { ca, cert, key },
    ...(password === undefined ? {} : { sasl: { mechanism: 'scram-sha-512', username, password } }),
    connectionTimeout: 30_000,
    authenticationTimeout: 30_000,
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries, maxRetryTime: 2_000 },
  });
}

/** Sends one record to each of the first three partitions, on new connections. */
export async function sendSecurely(client: SecureSend, value = 'secure'): Promise<void> {
  const producer = kafkaOf(client).producer({ allowAutoTopicCreation: false });
  try {
    await producer.connect();
    await producer.send({
      topic: client.topic,
      messages: [0, 1, 2].map((partition) => ({ partition, value })),
    });
  } finally {
    await producer.disconnect();
  }
}

/** Reads as a member of a group, until each of three partitions has brought the value `last`. Commits, and returns all values, sorted. */
export async function readSecurely(client: SecureSend, groupId: string, last: string): Promise<string[]> {
  const consumer = kafkaOf(client).consumer({
    groupId,
    maxWaitTimeInMs: 200,
    retry: { retries: client.retries ?? 0, maxRetryTime: 2_000 },
  });
  const values: string[] = [];
  const { promise: ended, resolve, reject } = Promise.withResolvers<void>();
  const timer = setTimeout(
    () => reject(new Error(`the group has only read ${values.join(', ')}`)),
    patienceMs,
  );
  consumer.on('consumer.crash', ({ payload }) => void (payload.restart || reject(payload.error)));
  const eachMessage = async ({ message }: kafkajs.EachMessagePayload): Promise<void> => {
    values.push(String(message.value));
    if (values.filter((value) => value === last).length === 3) resolve();
  };
  const run = async (): Promise<void> => {
    await consumer.connect();
    await consumer.subscribe({ topic: client.topic, fromBeginning: true });
    await consumer.run({ eachMessage });
  };
  try {
    await Promise.all([run(), ended]);
  } finally {
    clearTimeout(timer);
    await consumer.disconnect();
  }
  return values.toSorted();
}
