// Replicas of one small log, the damage of their bytes, and one attempt of a repair.

import { strict as assert } from 'node:assert';
import type { Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Pacer } from '../../../broker/log/cleaner/pacer.ts';
import { abortedBetween } from '../../../broker/log/read/aborted-lookup.ts';
import type { BatchSource } from '../../../broker/log/repair/batch-source.ts';
import { type DamagedRange, isDamagedRange } from '../../../broker/log/repair/damage-scan.ts';
import { readIntactBatches } from '../../../broker/log/repair/intact-batches.ts';
import { patchNear } from '../../../broker/log/repair/segment-patch.ts';
import { rewriteSegment } from '../../../broker/log/repair/segment-rewrite.ts';
import { scanSegment } from '../../../broker/log/repair/segment-scan.ts';
import { unlimitedBudget } from '../../../common/port/turn-budget.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { attribute, isControlBatch, isTransactionalBatch } from '../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../common/protocol/transaction-marker.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { CompactionFixture, type CompactionOptions, recordsOfBatch } from '../log/compaction-fixture.ts';

export type Replica = CompactionFixture;

export const plain: CompactionOptions = { config: { cleanupPolicy: ['delete'], indexIntervalBytes: 100 } };
export const keyed = (word: string): KafkaRecord => {
  const [key, value] = word.split('=');
  return record(value ?? null, { key: Buffer.from(key!), timestamp: 1000 });
};

/** Each word is a batch of records `key=value,key=value`. `T:` marks one of a transaction, `abort` ends that, and `|` rolls. */
export async function replicaOf(script: string, options?: CompactionOptions): Promise<Replica> {
  const replica = await CompactionFixture.open(options);
  const producer = { producerId: 7, producerEpoch: 0 };
  for (const word of script.split(' ')) {
    const fields = word.startsWith('T:')
      ? { ...producer, attributes: attribute.transactional, baseSequence: 0 }
      : {};
    if (word === '|') replica.log.roll();
    else if (word === 'abort')
      await replica.append(encodeMarker({ kind: 'abort', ...producer, coordinatorEpoch: 0 }, 1000, crc32c));
    else await replica.append(batchOf(word.replace('T:', '').split(',').map(keyed), fields));
  }
  return replica;
}

export const positionOf = (replica: Replica, batch: number): number =>
  replica
    .batches()
    .slice(0, batch)
    .reduce((sum, { length }) => sum + length, 0);

/** Changes bytes of the first segment. */
export function damage(
  { log }: Replica,
  position: number,
  length = 1,
  change: (byte: number) => number = (byte) => byte ^ 4,
): void {
  const file = log.context.files.use(log.segments[0]!.logPath);
  const bytes = new Uint8Array(length);
  file.readSync(bytes, position);
  file.writeSync([bytes.map(change)], position);
}

export const zero = (): number => 0;

export async function damageIn({ log }: Replica): Promise<DamagedRange[]> {
  const ranges: DamagedRange[] = [];
  for (const segment of log.segments)
    for await (const step of scanSegment(log, segment)) if (isDamagedRange(step)) ranges.push(step);
  return ranges;
}

/** One attempt for the first segment. Resolves to the way of the repair. */
export const repair = (replica: Replica, ...others: (Replica | BatchSource)[]): Promise<string> =>
  repairReported([0], replica, ...others);

/** Like `repair`, after readers have reported these positions. */
export async function repairReported(
  positions: readonly number[],
  replica: Replica,
  ...others: (Replica | BatchSource)[]
): Promise<string> {
  const { stored, opened, clock } = replica;
  const segment = stored.log.segments[0]!;
  const pause = async (): Promise<void> => {};
  const pacer = new Pacer({
    clock,
    budget: unlimitedBudget,
    pause,
    bytesPerSecond: () => 1e300,
    isAborted: () => false,
  });
  const sources = others.map(
    (other): BatchSource =>
      typeof other === 'function' ? other : (wanted) => readIntactBatches(other.stored, wanted),
  );
  const checkpoint = (): Promise<void> => opened.checkpointer.run();
  const { store } = opened;
  const followStart = (offset: Offset): Promise<void> =>
    store.deleteRecordsBefore(stored, offset, 'leader-start');
  const rewrite = { store, stored, segment, sources, pacer, checkpoint, followStart, onRepaired() {} };
  const left: DamagedRange[] = [];
  for (const position of positions) left.push(...(await patchNear(rewrite, position)));
  if (left.length === 0) return 'in place';
  await rewriteSegment(rewrite, left);
  return segment.removed ? 'swapped' : 'not repaired';
}

/** What a consumer with read_committed gets. */
export async function contentOf(replica: Replica): Promise<string> {
  assert.deepEqual(await damageIn(replica), [], 'damage remains');
  const aborted = await abortedBetween(replica.log, 0, Infinity);
  const words: string[] = [];
  for (const batch of replica.batches().filter((one) => !isControlBatch(one, 0)))
    for (const { offset, key, value } of await recordsOfBatch(batch))
      if (
        !isTransactionalBatch(batch, 0) ||
        !aborted.some((one) => one.firstOffset <= offset && offset <= one.lastOffset)
      )
        words.push(`${Buffer.from(key!).toString()}=${Buffer.from(value ?? []).toString()}`);
  return words.join(' ');
}
