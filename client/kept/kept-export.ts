/**
 * Reads kept records. Replicas and the bucket may keep the same record, so the entries of a partition are merged.
 *
 * Invariants:
 * - The records of a partition come in the order in which they were written: by leader epoch, then by offset.
 * - Records with the same leader epoch, offset and content come once. So all histories of an offset are exported.
 * - All copies are read, because compaction or damage may have taken other records from each.
 * - A transaction that a cut has split is whole, except for the records that the log still shows (`shown-batches.ts`).
 * - An entry that cannot be read to its end yields a gap, and the export goes on.
 */
import type { Uuid } from '../../common/base/brand.ts';
import type { Crc32c } from '../../common/port/checksum.ts';
import type { Compression } from '../../common/port/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  readKeptRecordsApi,
  type ReadKeptRecordsResponse,
  type ReadKeptRecordsResponseBatch,
} from '../../common/protocol/generated/read-kept-records.ts';
import { type KeptOutcome, keptOutcomes } from '../../common/protocol/kept/kept-outcome.ts';
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { type FetchedBatch, openBatch, splitBatches } from '../batch-decoder.ts';
import type { Cluster } from '../cluster.ts';
import {
  ApiError,
  BadResponseError,
  ClientClosedError,
  CorruptBatchError,
  KafkaClientError,
} from '../errors.ts';
import { type KeptGap, type ListedKeptEntry, placeOf } from './kept-list.ts';
import { ShownBatches } from './shown-batches.ts';

export interface KeptReader {
  readonly cluster: Cluster;
  readonly crc32c: Crc32c;
  readonly compression: Compression;
}

export interface KeptRecord {
  readonly kind: 'record';
  /** One of the entries that have the record. */
  readonly entry: ListedKeptEntry;
  readonly leaderEpoch: number;
  readonly outcome: KeptOutcome;
  readonly record: KafkaRecord;
}

export type KeptPart = KeptRecord | (KeptGap & { readonly kind: 'gap' });

/** The next record of an entry, and the rest of it. */
interface Cursor {
  readonly head: KeptRecord;
  readonly rest: AsyncGenerator<KeptPart>;
}

/** Other copies often exist, so a broker that has gone down must not hold up the export for long. */
const retryMsMax = 5_000;

const nameOf = ({ topic, partition }: ListedKeptEntry): string => `${topic}-${partition}`;

/** The list cannot tell if the transactions of an entry in the bucket begin before it. So such an entry is read from the very first offset. */
const firstPlaceOf = (entry: ListedKeptEntry): Pick<ListedKeptEntry, 'leaderEpoch' | 'startOffset'> =>
  entry.reason === 'superseded-history' ? { leaderEpoch: -1, startOffset: 0 } : entry;

const gapOf = (entry: ListedKeptEntry, from: number, end: number, why: string): KeptPart => ({
  kind: 'gap',
  place: placeOf(entry),
  problem: `offsets ${from} to ${end - 1} of ${nameOf(entry)} cannot be read: ${why}`,
});

function readPage(
  cluster: Cluster,
  entry: ListedKeptEntry,
  offset: number,
): Promise<ReadKeptRecordsResponse> {
  const { topic, topicId, partition: partitionIndex, place, id } = entry;
  const request = {
    topic,
    topicId: topicId as Uuid,
    partitionIndex,
    isInBucket: place === 'bucket',
    id,
    offset,
    listedStartOffset: offset < entry.startOffset ? entry.startOffset : -1,
  };
  return cluster.retry(
    async () => {
      const connection = await cluster.node(entry.brokerId);
      const response = await connection.request(readKeptRecordsApi, request);
      if (response.errorCode !== errorCode.NONE)
        throw new ApiError(response.errorCode, topic, response.errorMessage);
      if (response.nextOffset <= offset)
        throw new BadResponseError(connection.address, 'it made no progress');
      return response;
    },
    Math.min(cluster.retryTimeoutMs, retryMsMax),
  );
}

async function* partsOfBatch(
  { crc32c, compression }: KeptReader,
  entry: ListedKeptEntry,
  { bytes, firstOffset, outcome: code }: ReadKeptRecordsResponseBatch,
  isShown: (batch: FetchedBatch) => Promise<boolean>,
): AsyncGenerator<KeptPart> {
  const outcome = keptOutcomes[code] ?? 'undecided';
  try {
    for (const batch of splitBatches(bytes, nameOf(entry), crc32c))
      for (const record of (await isShown(batch)) ? [] : await openBatch(batch, nameOf(entry), compression))
        if (record.offset >= firstOffset && record.offset < entry.endOffset)
          yield { kind: 'record', entry, leaderEpoch: batch.header.leaderEpoch, outcome, record };
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error;
    yield { kind: 'gap', place: placeOf(entry), problem: error.message };
  }
}

async function* partsOfEntry(reader: KeptReader, entry: ListedKeptEntry): AsyncGenerator<KeptPart> {
  const shown = new ShownBatches(reader.cluster, reader.crc32c, entry);
  let offset = firstPlaceOf(entry).startOffset;
  try {
    while (offset < entry.endOffset) {
      const { batches, damages, nextOffset, cutOffset } = await readPage(reader.cluster, entry, offset);
      for (const batch of batches)
        yield* partsOfBatch(reader, entry, batch, (one) => shown.has(one, cutOffset));
      for (const { startOffset, endOffset } of damages)
        yield gapOf(entry, startOffset, endOffset, 'they are damaged');
      offset = nextOffset;
    }
  } catch (error) {
    const isDenied = error instanceof ApiError && error.code === errorCode.TOPIC_AUTHORIZATION_FAILED;
    if (!(error instanceof KafkaClientError) || error instanceof ClientClosedError || isDenied) throw error;
    const why = (error instanceof ApiError && error.detail) || error.message;
    yield gapOf(entry, Math.max(offset, entry.startOffset), entry.endOffset, why);
  }
}

const sameBytes = (left: Uint8Array | null, right: Uint8Array | null): boolean =>
  left === null || right === null
    ? left === right
    : left.length === right.length && left.every((byte, at) => byte === right[at]);

const sameContent = (left: KafkaRecord, right: KafkaRecord): boolean =>
  left.timestamp === right.timestamp &&
  sameBytes(left.key, right.key) &&
  sameBytes(left.value, right.value) &&
  left.headers.length === right.headers.length &&
  left.headers.every(
    ({ key, value }, at) => key === right.headers[at]!.key && sameBytes(value, right.headers[at]!.value),
  );

/** `heads` have the same leader epoch and offset. One copy may have a marker that another lacks, and a commit counts most. */
function distinct(heads: readonly KeptRecord[]): KeptRecord[] {
  const rank = ({ outcome }: KeptRecord): number => keptOutcomes.indexOf(outcome);
  const best = heads.toSorted((left, right) => rank(left) - rank(right));
  return best.filter((one, at) => !best.slice(0, at).some(({ record }) => sameContent(record, one.record)));
}

const byPosition = (left: KeptRecord, right: KeptRecord): number =>
  left.leaderEpoch - right.leaderEpoch || left.record.offset - right.record.offset;

/** An entry is opened only when the merge reaches it, because each open entry holds a response in memory. */
async function* mergePartition(
  reader: KeptReader,
  entries: readonly ListedKeptEntry[],
): AsyncGenerator<KeptPart> {
  /** The next one is last. */
  const waiting = entries
    .map((entry) => ({ ...firstPlaceOf(entry), entry }))
    .sort((left, right) => right.leaderEpoch - left.leaderEpoch || right.startOffset - left.startOffset);
  const open: Cursor[] = [];
  const gaps: KeptPart[] = [];
  const advance = async (rest: AsyncGenerator<KeptPart>): Promise<void> => {
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
      if (next.value.kind === 'record') return void open.push({ head: next.value, rest });
      gaps.push(next.value);
    }
  };
  while (open.length > 0 || waiting.length > 0) {
    open.sort((left, right) => byPosition(left.head, right.head));
    const first = open[0]?.head;
    const next = waiting.at(-1);
    if (
      first === undefined ||
      (next !== undefined &&
        (next.leaderEpoch - first.leaderEpoch || next.startOffset - first.record.offset) <= 0)
    )
      await advance(partsOfEntry(reader, waiting.pop()!.entry));
    else {
      const equal = open.splice(0, open.findLastIndex(({ head }) => byPosition(head, first) === 0) + 1);
      yield* distinct(equal.map(({ head }) => head));
      for (const { rest } of equal) await advance(rest);
    }
    if (gaps.length > 0) yield* gaps.splice(0);
  }
}

/** Yields the records of all outcomes, partition by partition. Rejects with ApiError if the client may not read a topic. */
export async function* exportKept(
  reader: KeptReader,
  entries: readonly ListedKeptEntry[],
): AsyncGenerator<KeptPart> {
  for (const own of Map.groupBy(entries, ({ topicId, partition }) => `${topicId} ${partition}`).values())
    yield* mergePartition(reader, own);
}
