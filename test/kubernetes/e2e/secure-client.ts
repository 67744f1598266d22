/** KafkaJS outside of Kubernetes, with nothing but the Secret of a User. It verifies the certificates and the names of the brokers. */
import kafkajs from 'kafkajs';
import type { StringMap } from '../../../operator/api/schema.ts';
import { secrets } from '../../../operator/runtime/resources.ts';
import { type Secret, textsOf } from '../../../operator/runtime/secrets.ts';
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

/** Sends one record to each of the first three partitions, on new connections. */
export async function sendSecurely({ bootstrap, secret, topic, retries = 0 }: SecureSend): Promise<void> {
  const { username = '', password, 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key } = secret;
  const retry = { retries, maxRetryTime: 2_000 };
  const producer = new kafkajs.Kafka({
    brokers: bootstrap.split(','),
    ssl: { ca, cert, key },
    ...(password === undefined ? {} : { sasl: { mechanism: 'scram-sha-512', username, password } }),
    connectionTimeout: 30_000,
    authenticationTimeout: 30_000,
    logLevel: kafkajs.logLevel.NOTHING,
    retry,
  }).producer({ retry, allowAutoTopicCreation: false });
  try {
    await producer.connect();
    await producer.send({ topic, messages: [0, 1, 2].map((partition) => ({ partition, value: 'secure' })) });
  } finally {
    await producer.disconnect();
  }
}
