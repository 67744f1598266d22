/**
 * Reads the records that a mirror's cut takes away from consumers:
 *
 * - Those from the offset of the cut on, unless their transaction is aborted here. A transaction that is still open counts, because its
 *   producer may have been told of a commit whose marker the fenced partition has refused.
 * - Those below it that belong to a torn transaction. They stay in the log, but the copy brings the source cluster's abort marker.
 * - Those below the start of the source partition, unless they have expired. The copy follows that start.
 */
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Compression } from '../../../common/port/compression.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { isTransactionalBatch } from '../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import { type FetchedBatch, openBatch } from '../../batch-decoder.ts';
import type { Cluster } from '../../cluster.ts';
import { Consumer } from '../../consumer.ts';
import type { PartitionCut } from './mirror-cuts.ts';

export interface RemovalReader {
  readonly cluster: Cluster;
  readonly crc32c: Crc32c;
  readonly compression: Compression;
}

interface RemovedBatch {
  readonly batch: FetchedBatch;
  /** Its offsets from `from` to before `end` are removed. */
  readonly from: number;
  readonly end: number;
  /** The offset of the first batch of its transaction that was read. Undefined outside of a transaction. */
  readonly transaction: number | undefined;
}

export interface RecordRemoval extends PartitionCut {
  readonly recordCount: number;
  /** The transactions that are aborted here, as `RemovedBatch` names them. */
  readonly aborted: ReadonlySet<number>;
}

/** Returns the offsets below the cut that are removed because the source partition begins after them. */
const lostStart = ({
  retainedOffset,
  offset,
  sourceStartOffset,
}: PartitionCut): { start: number; end: number } =>
  retainedOffset < 0
    ? { start: 0, end: 0 }
    : { start: retainedOffset, end: Math.min(offset, sourceStartOffset) };

async function* removedBatches(
  { cluster, crc32c }: RemovalReader,
  cut: PartitionCut,
  onAbort: (transaction: number, producerId: number) => void,
): AsyncGenerator<RemovedBatch> {
  const torn = new Map(cut.tornTransactions.map(({ producerId, firstOffset }) => [producerId, firstOffset]));
  const first = torn.values().reduce((lowest, offset) => Math.min(lowest, offset), cut.offset);
  const tail = { start: Math.max(first, cut.startOffset), end: cut.endOffset };
  const head = lostStart(cut);
  if (tail.start >= tail.end && head.start >= head.end) return;
  const route = await cluster.retry(() => cluster.route(cut.topic));
  const options = { crc32c, maxWaitMs: 500, readCommitted: false, withMarkers: true, passesBarrier: true };
  /** The open transaction of each producer. */
  const open = new Map<number, number>();
  for (const range of [head, tail]) {
    // The markers of the transactions in the head can come after it.
    const span = { partition: cut.partition, start: range.start, end: cut.endOffset };
    if (range.start >= range.end) continue;
    for await (const { batch } of new Consumer(cluster, route, options).batches([span])) {
      const producerId = Number(batch.header.producerId);
      const { baseOffset } = batch.header;
      if (baseOffset >= range.end && open.size === 0) break;
      const inTail = Math.max(head.end, Math.min(cut.offset, torn.get(producerId) ?? Infinity));
      const from = Math.max(range.start, range === head ? 0 : inTail);
      if (batch.lastOffset < from) continue;
      if (batch.isControl) {
        const transaction = open.get(producerId);
        if (transaction !== undefined && markerIn(batch.bytes, 0)?.kind === 'abort')
          onAbort(transaction, producerId);
        open.delete(producerId);
      } else if (baseOffset < range.end) {
        if (isTransactionalBatch(batch.bytes, 0) && !open.has(producerId)) open.set(producerId, baseOffset);
        const transaction = isTransactionalBatch(batch.bytes, 0) ? open.get(producerId) : undefined;
        yield { batch, from, end: range.end, transaction };
      }
    }
    open.clear();
  }
}

async function recordsOf(
  { compression }: RemovalReader,
  { topic, partition }: PartitionCut,
  { batch, from, end }: RemovedBatch,
): Promise<KafkaRecord[]> {
  const records = await openBatch(batch, `${topic}-${partition}`, compression);
  return Array.from(records).filter(({ offset }) => offset >= from && offset < end);
}

/** Reads the partition once, to learn the outcome of its transactions. Rejects with a KafkaClientError. */
export async function countRemoval(reader: RemovalReader, cut: PartitionCut): Promise<RecordRemoval> {
  const aborted = new Set<number>();
  /** By producer: the number of records in its latest transaction. */
  const latest = new Map<number, { readonly transaction: number; count: number }>();
  let recordCount = 0;
  const onAbort = (transaction: number, producerId: number): void => {
    aborted.add(transaction);
    recordCount -= latest.get(producerId)!.count;
  };
  for await (const removed of removedBatches(reader, cut, onAbort)) {
    const { batch, from, end, transaction } = removed;
    const { baseOffset, recordsCount } = batch.header;
    const isWhole = baseOffset >= from && batch.lastOffset < end;
    const count = isWhole ? recordsCount : (await recordsOf(reader, cut, removed)).length;
    recordCount += count;
    if (transaction === undefined) continue;
    const producerId = Number(batch.header.producerId);
    const known = latest.get(producerId);
    if (known?.transaction === transaction) known.count += count;
    else latest.set(producerId, { transaction, count });
  }
  return { ...cut, recordCount, aborted };
}

/** Returns the records in the order of their offsets. Rejects with a KafkaClientError. */
export async function* removedRecords(
  reader: RemovalReader,
  removal: RecordRemoval,
): AsyncGenerator<KafkaRecord> {
  if (removal.recordCount === 0) return;
  for await (const removed of removedBatches(reader, removal, () => undefined))
    if (removed.transaction === undefined || !removal.aborted.has(removed.transaction))
      yield* await recordsOf(reader, removal, removed);
}
