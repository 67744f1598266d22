/** Finds the partitions in which a group has reached the start of an open transaction. */
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import type { PartitionProgress } from '../../api/groups.ts';
import type { Identity } from '../identity/identity.ts';
import { within } from '../sampler/waits.ts';

const leadersWaitMs = 2_000;
/** Each topic costs a request to each of its leaders. The partitions that have waited longest decide which topics are asked. */
const topicsMax = 20;

/** A broker answers the requests of a connection in order. So a request that may hang must not be on a shared one. */
const createCluster = (identity: Identity): Cluster => identity.lastingCluster();

/** The result lacks the partitions whose leader does not answer in time. */
export async function behindTransactions(
  identity: Identity,
  waiting: readonly PartitionProgress[],
): Promise<ReadonlySet<PartitionProgress>> {
  const found = new Set<PartitionProgress>();
  const ask = async ([topic, rows]: [string, PartitionProgress[]]): Promise<void> => {
    const partitions = rows.map(({ partition }) => partition);
    const query = { topic, partitions, timestamp: latestTimestamp, readCommitted: true };
    const stableOffsets = await listOffsets(identity.state(createCluster), query).catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error;
      return new Map<number, number>();
    });
    for (const row of rows) {
      const stable = stableOffsets.get(row.partition) ?? Infinity;
      // The marker of an earlier transaction may lie between the committed offset and the open transaction.
      const distance = stable - Number(row.committedOffset);
      if (stable < Number(row.endOffset) && (distance === 0 || distance === 1)) found.add(row);
    }
  };
  const byTopic = [...Map.groupBy(waiting, ({ topic }) => topic)].slice(0, topicsMax);
  await within(leadersWaitMs, Promise.all(byTopic.map(ask)));
  return found;
}
