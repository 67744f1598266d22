/**
 * `caudal dev --demo`: sample topics with six hours of history, live traffic, groups that lag, and a queue. A later start on the same data
 * continues after the newest records. The traffic outlasts a broker that is down, and a topic that a user deletes.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import type { SecuritySettings } from '../../../common/base/security-protocol.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { SchemaError } from '../../../common/schemas/codec.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { replicasFor } from '../dev-options.ts';
import { createGroup, DemoMember } from './group-member.ts';
import { DemoMailer } from './mailer.ts';
import { shipmentsTopic } from './shipments.ts';
import { demoGroups, demoQueue, type DemoTopic, demoTopics } from './shop.ts';
import { TopicWriter } from './topic-writer.ts';

export interface DemoOptions {
  /** Listeners without TLS and SASL. */
  readonly bootstrap: readonly Endpoint[];
  /** The settings for a client of the schema registry. Without them, the demo has no Avro topic. */
  readonly registry?: SecuritySettings | undefined;
  /** Gets the reason if the registry refuses the schemas, for example because of access rules. */
  readonly onNoSchemas?: (message: string) => void;
  /** Ends the traffic, and closes the connections. */
  readonly signal: AbortSignal;
  /** Gets the first error of each interruption of the traffic. */
  readonly onProblem?: (message: string) => void;
}

const writeEveryMs = 1_000;
const commitEveryMs = 3_000;
const timeoutMs = 30_000;

function connect(clientId: string, { bootstrap, signal }: DemoOptions): Cluster {
  signal.throwIfAborted();
  const cluster = new Cluster(systemClientPorts(), {
    bootstrap,
    clientId,
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  });
  signal.addEventListener('abort', () => cluster.close());
  return cluster;
}

async function repeat(step: () => Promise<void>, everyMs: number, options: DemoOptions): Promise<void> {
  const { signal, onProblem } = options;
  let isFailing = false;
  while (await sleep(everyMs, true, { signal }).catch(() => false))
    try {
      await step();
      isFailing = false;
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof KafkaClientError)) throw error;
      if (!isFailing) onProblem?.(error.message);
      isFailing = true;
    }
}

async function topicsOf({ registry, signal, onNoSchemas }: DemoOptions): Promise<readonly DemoTopic[]> {
  try {
    return registry === undefined ? demoTopics : [...demoTopics, await shipmentsTopic(registry, signal)];
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof SchemaError)) throw error;
    onNoSchemas?.(error.message);
    return demoTopics;
  }
}

async function createDemoTopics(cluster: Cluster, written: readonly DemoTopic[]): Promise<void> {
  const replicationFactor = replicasFor((await cluster.metadata([])).brokers.length);
  const deadLetters = {
    name: demoQueue.deadLetterTopic,
    partitions: 1,
    configs: { 'errors.deadletterqueue.group.enable': 'true' },
  };
  const topics = [...written, deadLetters].map(({ name, partitions, configs }) => ({
    name,
    partitions,
    replicationFactor,
    configs: new Map(Object.entries(configs).map(([key, value]) => [key, String(value)])),
  }));
  for (const { error } of await createTopics(cluster, topics))
    if (error !== undefined && error.code !== errorCode.TOPIC_ALREADY_EXISTS) throw error;
  for (const { name } of topics) await cluster.routeWhenReady(name);
}

/** Resolves when the history is written and the groups have their offsets and members. The traffic goes on until the signal. */
export async function startDemo(given: DemoOptions): Promise<void> {
  // Each client and each pause listens to the signal.
  const options = { ...given, signal: AbortSignal.any([given.signal]) };
  setMaxListeners(0, options.signal);
  const cluster = connect('shop', options);
  const topics = await topicsOf(options);
  await createDemoTopics(cluster, topics);
  await Promise.all(
    topics.map(async (topic) => {
      const writer = new TopicWriter(connect(`${topic.name}-writer`, options), topic);
      await writer.writeUntil(Date.now());
      void repeat(() => writer.writeUntil(Date.now()), writeEveryMs, options);
    }),
  );
  await Promise.all(
    demoGroups.map(async (group) => {
      await createGroup(cluster, group);
      for (const clientId of group.members) {
        const member = new DemoMember(connect(clientId, options), group, clientId);
        await member.advance();
        void repeat(() => member.advance(), commitEveryMs, options);
      }
    }),
  );
  const mailer = new DemoMailer(connect('mailer-0', options), options.signal);
  await mailer.configure();
  void repeat(() => mailer.work(), writeEveryMs, options);
  cluster.close();
}
