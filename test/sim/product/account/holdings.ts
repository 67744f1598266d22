/** Collects the records of quiet clusters as a user does: with a consumer, with an undelete, and with the export of kept records. */
import { listDeletedTopics, undeleteTopic } from '../../../../client/admin/deleted-topics.ts';
import { Consumer } from '../../../../client/consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../../client/offsets.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import type { Desk } from '../admin/desk.ts';
import { spareName } from '../admin/topic-lives.ts';
import { checkExpiry, keptValues } from '../admin/kept-records.ts';
import { insist } from '../fixture.ts';
import { valuesIn } from '../model/written-records.ts';
import { letterTopic } from '../queue/queue-rules.ts';
import type { Holdings } from './account.ts';

interface LogValues {
  readonly inLogs: Set<string>;
  readonly all: Set<string>;
}

async function consume(
  { cluster }: Desk,
  topic: string,
  readCommitted: boolean,
  values: Set<string>,
): Promise<void> {
  const route = await cluster.route(topic);
  const partitions = route.partitions.map(({ partition }) => partition);
  const starts = await listOffsets(cluster, { topic, partitions, timestamp: earliestTimestamp });
  const ends = await listOffsets(cluster, { topic, partitions, timestamp: latestTimestamp, readCommitted });
  const ranges = [...starts].map(([partition, start]) => ({ partition, start, end: ends.get(partition) }));
  const consumer = new Consumer(cluster, route, { crc32c, maxWaitMs: 500, readCommitted });
  for await (const { batch, start } of consumer.batches(ranges))
    for (const value of valuesIn(batch, start)) values.add(value);
}

async function readLogs(desk: Desk, { inLogs, all }: LogValues): Promise<void> {
  const { fixture, cluster } = desk;
  await insist(fixture, 'undelete all topics', async () => {
    const deleted = await listDeletedTopics(cluster);
    for (const { topicId } of deleted) await undeleteTopic(cluster, topicId, spareName(fixture, topicId));
    return deleted.length === 0;
  });
  await fixture.untilAgreed();
  for (const { name } of fixture.topics.filter(
    (one) => !one.name.startsWith('_') && one.name !== letterTopic,
  ))
    await insist(fixture, `read ${name}`, async () => {
      await consume(desk, name, true, inLogs);
      await consume(desk, name, false, all);
      return true;
    });
}

export async function holdingsOf(desks: readonly Desk[]): Promise<Holdings> {
  const inLogs = new Set<string>();
  const all = new Set<string>();
  const kept = new Set<string>();
  for (const desk of desks) await readLogs(desk, { inLogs, all });
  for (const desk of desks) {
    for (const value of await keptValues(desk)) kept.add(value);
    await checkExpiry(desk);
  }
  return { inLogs, hidden: all.difference(inLogs), kept };
}
