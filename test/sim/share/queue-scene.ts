/** What the clients of the simulated share group know of the cluster, and the cases that a run has met. */
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { type FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import { ShareSide } from '../groups/share-side.ts';
import type { QueueMoment } from './queue-history.ts';
import { groupId, type QueueRules } from './queue-rules.ts';

/** All of them must occur in the seeds of a test. */
export const queueCases = [
  'accept',
  'release',
  'reject',
  'renew',
  'refused verdict',
  'refused stranger',
  'killed worker',
  'last attempt',
  'new leader of a partition with deliveries',
  'new share coordinator',
  'full window',
  'retry after a back-off',
  'record behind its key',
  'dead letter',
  'waiting dead letter',
  'aborted transaction',
  'reset',
  'deleted group',
  'deleted records',
  'new partition',
] as const;
export type QueueCase = (typeof queueCases)[number];

export interface QueueScene extends FaultyCluster {
  readonly rules: QueueRules;
  readonly now: QueueMoment;
  /** The values of transactions that no producer has asked to commit. */
  readonly uncommitted: Set<string>;
  count(name: QueueCase, times?: number): void;
}

export const shareSideOf = ({ world }: QueueScene, cluster: Cluster): ShareSide =>
  new ShareSide(
    {
      ask: (api, versionMax, request) =>
        atCoordinator(cluster, groupId, ({ connection }) => connection.request(api, request, { versionMax })),
      nameOf: () => orders.topic,
      sleep: (ms) => world.sleep(ms),
    },
    groupId,
  );

/** Resolves with undefined if the faults let the operation fail. */
export const attempted = <Result>(operation: Promise<Result>): Promise<Result | undefined> =>
  operation.catch((error: unknown) => {
    if (!(error instanceof KafkaClientError)) throw error;
    return undefined;
  });
