/** The requests of `caudal dev` to its brokers: it creates topics, and waits until the cluster survives the loss of a broker. */
import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { systemClientPorts } from '../../common/os/client-ports.ts';
import type { Endpoint } from '../../common/port/network.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../common/protocol/generated/metadata.ts';
import { createTopics, type NewTopic } from '../../client/admin/admin.ts';
import { Cluster } from '../../client/cluster.ts';
import { atCoordinator, atTransactionCoordinator } from '../../client/groups/coordinator.ts';
import { untilVoters } from '../../client/admin/quorum-description.ts';
import { CommandError, explain } from '../terminal/failure.ts';

export interface Preparation {
  readonly endpoints: readonly Endpoint[];
  readonly topics: readonly NewTopic[];
  /** Creates the topics of groups and transactions. Later, a broker may be down, and they would lack a replica. */
  readonly withInternalTopics: boolean;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

const clientId = 'caudal-dev';
const pollMs = 10;
const adminTimeoutMs = 5_000;

/** Resolves when each broker knows all brokers, and a leader of each partition of `names`. */
async function untilKnown(cluster: Cluster, names: readonly string[], work: Preparation): Promise<void> {
  for (let id = 1; id <= work.endpoints.length; id++)
    for (;;) {
      const { brokers, topics } = await cluster.retry(async () =>
        (await cluster.node(id)).request(metadataApi, metadataRequest({ topics: null })),
      );
      const hasLeaders = (name: string): boolean =>
        topics.some(
          (topic) => topic.name === name && topic.partitions.every(({ leaderId }) => leaderId >= 0),
        );
      if (brokers.length === work.endpoints.length && names.every(hasLeaders)) break;
      await sleep(pollMs, undefined, { signal: work.signal });
    }
}

async function prepare(cluster: Cluster, work: Preparation): Promise<void> {
  const { endpoints, topics, timeoutMs } = work;
  const isCluster = endpoints.length > 1;
  if (isCluster) {
    await untilVoters(cluster, endpoints.length, timeoutMs).catch((error: Error) => {
      throw new CommandError(`the brokers form no cluster: ${explain(error) ?? error.message}`);
    });
    await untilKnown(cluster, [], work);
  }
  // A data folder keeps the topics of the last start.
  for (const { error } of topics.length === 0 ? [] : await createTopics(cluster, topics))
    if (error !== undefined && error.code !== errorCode.TOPIC_ALREADY_EXISTS) throw error;
  if (work.withInternalTopics)
    for (const at of [atCoordinator, atTransactionCoordinator])
      await at(cluster, clientId, () => Promise.resolve());
  const names = topics.map(({ name }) => name);
  if (isCluster) await untilKnown(cluster, names, work);
}

export async function prepareCluster(work: Preparation): Promise<void> {
  const { endpoints, timeoutMs, signal } = work;
  signal.throwIfAborted();
  const cluster = new Cluster(systemClientPorts(), {
    bootstrap: endpoints,
    clientId,
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  });
  signal.addEventListener('abort', () => cluster.close());
  await prepare(cluster, work).finally(() => cluster.close());
}

/** True if this broker answers that all replicas are in sync, and all voters of the quorum run. */
export function isRecovered({ host, port }: Endpoint): Promise<boolean> {
  const signal = AbortSignal.timeout(adminTimeoutMs);
  return new Promise<unknown>((resolve, reject) => {
    get({ host, port, path: '/v1/safety/recovered', agent: false, signal }, (response) =>
      resolve(json(response)),
    ).on('error', reject);
  }).then(
    (answer) => (answer as { readonly recovered?: boolean }).recovered === true,
    () => false,
  );
}
