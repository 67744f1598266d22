/** Reads the logs that the checks need, after the faults have ended. */
import { ShareStateMachine } from '../../../broker/core/share/state/state-machine.ts';
import { readStateRecord } from '../../../broker/core/share/state/state-records.ts';
import { shareStateTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { openBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Consumer } from '../../../client/consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { ShareSnapshotValue } from '../../../common/protocol/generated/record/share-snapshot-value.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { orders } from '../cluster/faulty-cluster.ts';
import { noCompression } from '../world/no-compression.ts';
import { nameOf } from './queue-history.ts';
import { letterTopic } from './queue-rules.ts';

export interface JobContent {
  readonly key: string | null;
  readonly value: string | null;
}

/** The state of a partition when the log of the share coordinator ended at `stateEnd`. Undefined: it was deleted. */
export interface StoredStep {
  readonly stateEnd: number;
  readonly state: ShareSnapshotValue | undefined;
}

export interface QueueLogs {
  /** By partition and offset, the records that a consumer with the group's isolation level gets. */
  readonly jobs: readonly ReadonlyMap<number, JobContent>[];
  /** By the name of their record. */
  readonly letters: ReadonlyMap<string, JobContent & { readonly deliveryCount: number }>;
  readonly steps: ReadonlyMap<number, readonly StoredStep[]>;
}

const textOf = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString();
const contentOf = ({ key, value }: KafkaRecord): JobContent => ({ key: textOf(key), value: textOf(value) });

async function recordsOf(cluster: Cluster, topic: string, readCommitted = false): Promise<KafkaRecord[][]> {
  const route = await cluster.routeWhenReady(topic);
  const partitions = [...route.partitions.keys()];
  const starts = await listOffsets(cluster, { topic, partitions, timestamp: earliestTimestamp });
  const ends = await listOffsets(cluster, { topic, partitions, timestamp: latestTimestamp });
  const found: KafkaRecord[][] = [];
  for (const partition of partitions) {
    const consumer = new Consumer(cluster, route, { crc32c, maxWaitMs: 500, readCommitted });
    const range = { partition, start: starts.get(partition)!, end: ends.get(partition)! };
    const records: KafkaRecord[] = [];
    for await (const { batch } of consumer.batches([range]))
      records.push(...(await openBatch(batch, topic, noCompression)));
    found.push(records);
  }
  return found;
}

function stepsOf(records: readonly KafkaRecord[]): QueueLogs['steps'] {
  const machine = new ShareStateMachine({ updatesPerSnapshot: 0, leaderEpochOf: () => 0 });
  const steps = new Map<number, StoredStep[]>();
  for (const { offset, key, value } of records) {
    const record = readStateRecord(new Reader(key!), value && new Reader(value))!;
    // The probe of a coordinator.
    if (record.key.groupId === '') continue;
    machine.apply(record, offset as Offset);
    const { partition } = record.key;
    const snapshot = machine.snapshot().find((one) => one.key.partition === partition);
    if (!steps.has(partition)) steps.set(partition, []);
    steps.get(partition)!.push({ stateEnd: offset + 1, state: snapshot?.value as StoredStep['state'] });
  }
  return steps;
}

function letterOf(letter: KafkaRecord): [string, JobContent & { deliveryCount: number }] {
  const header = (name: string): number =>
    Number(textOf(letter.headers.find(({ key }) => key === `__dlq.errors.${name}`)!.value));
  const name = nameOf({ partition: header('partition'), offset: header('offset') });
  return [name, { ...contentOf(letter), deliveryCount: header('delivery.count') }];
}

export async function readQueueLogs(cluster: Cluster, isCommitted: boolean): Promise<QueueLogs> {
  // The state comes first: each record that it calls archived has its dead letter by then.
  const steps = stepsOf((await recordsOf(cluster, shareStateTopicName))[0]!);
  const letters = new Map((await recordsOf(cluster, letterTopic)).flat().map(letterOf));
  const jobs = (await recordsOf(cluster, orders.topic, isCommitted)).map(
    (records) => new Map(records.map((record) => [record.offset, contentOf(record)])),
  );
  return { steps, letters, jobs };
}
