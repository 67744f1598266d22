/** The built `caudal/testing`, and the checks that its tests share. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { type Admin, Kafka, type KafkaConfig, logLevel, Partitioners } from 'kafkajs';

import type * as library from '../../../cli/testing/testing.ts';
import { patienceMs } from '../../support/patience.ts';
import { isAlive } from '../../support/process-state.ts';
import { until } from '../../support/until.ts';
import { root } from '../../support/repository.ts';

export const libraryUrl: string = pathToFileURL(join(root, 'dist/testing.mjs')).href;

/** `startBroker` with a timeout that suits a busy machine. */
export async function start(options: library.StartBrokerOptions = {}): Promise<library.TestCluster> {
  const { startBroker } = (await import(libraryUrl)) as typeof library;
  return startBroker({ timeoutMs: patienceMs, ...options });
}

export const clientOf = (brokers: string[], more: Partial<KafkaConfig> = {}): Kafka =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: patienceMs, ...more });

export async function withAdmin<T>(client: Kafka, work: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = client.admin();
  try {
    return await work(admin);
  } finally {
    await admin.disconnect();
  }
}

export async function send(client: Kafka, topic: string, value: string): Promise<void> {
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  try {
    await producer.connect();
    await producer.send({ topic, messages: [{ partition: 0, value }] });
  } finally {
    await producer.disconnect();
  }
}

/** Reads the first `count` values of a topic, as the member of a new group. */
export async function receive(client: Kafka, topic: string, count: number): Promise<string[]> {
  const consumer = client.consumer({ groupId: crypto.randomUUID(), maxWaitTimeInMs: 50 });
  const values: string[] = [];
  const { promise, resolve, reject } = Promise.withResolvers<string[]>();
  consumer.on('consumer.crash', ({ payload: { error, restart } }) => {
    // A coordinator may not be ready for the first join in a cluster. kafkajs calls that a crash, and joins again.
    const waitsForCoordinator = 'type' in error && error.type === 'GROUP_COORDINATOR_NOT_AVAILABLE';
    if (!restart || !waitsForCoordinator) reject(error);
  });
  try {
    await consumer.subscribe({ topic, fromBeginning: true });
    const running = consumer.run({
      eachMessage: async ({ message }) => {
        if (values.push(String(message.value)) === count) resolve(values);
      },
    });
    return (await Promise.all([promise, running]))[0];
  } finally {
    await consumer.disconnect();
  }
}

export const untilGone = (pids: readonly number[], folder: string): Promise<void> =>
  until(`${pids.join(', ')} and ${folder} are gone`, () => !existsSync(folder) && !pids.some(isAlive));
