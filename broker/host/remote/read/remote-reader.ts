// Reads the records of one log from the bucket. A download belongs to no fetch: it goes on when the fetch ends, and readers share it.
//
// The first range of a reader has 1 MiB. Each following one is twice as large, up to 8 MiB, and up to four are loaded in advance. With many
// logs, each gets less.

import type { Timers } from '../../../../common/port/timers.ts';
import { batchBaseOffset, crcStart, setBatchCrc } from '../../../../common/protocol/record-batch.ts';
import { gapBatch } from '../../../log/cleaner/batch-retention.ts';
import { nextOffsetOf, nothingRead, selectBatches } from '../../../log/read/log-reader.ts';
import {
  overlapping,
  type ReadRange,
  type ReadResult,
  RemoteReadError,
} from '../../../log/read/read-result.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { TransferRate } from '../transfer-rate.ts';
import { type FoundObject, ObjectFinder, type ObjectFinderOptions } from './object-finder.ts';
import { downloadRange, planRange, type RangePlan } from './range-download.ts';
import type { ReadBuffer, ReadBuffers } from './read-buffers.ts';

export interface RemoteReaderOptions extends ObjectFinderOptions {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Timers;
  readonly buffers: ReadBuffers;
  readonly rate: TransferRate;
  /** A download has ended or failed. */
  readonly onLoaded: () => void;
}

interface Range {
  readonly plan: RangePlan;
  /** Number of ranges that the reader has read directly before this one. */
  readonly depth: number;
  readonly load: Load;
  content?: ReadBuffer & { readonly length: number; resumeAt: number; resumeOffset: number };
}

interface Load {
  readonly offset: number;
  readonly depth: number;
  /** Undefined if a reader waits for it. Otherwise the number of ranges to load after it. */
  readonly ahead: number | undefined;
  readonly ended: Promise<void>;
}

const mib = 1 << 20;
const rangeBytesMax = 8 * mib;
const aheadMax = 4;
/** Of all logs. */
const loadsMax = 2_048;
const roomCheckMs = 10;
/** A failure waits for the next fetch. Once that has seen it, it stays only for the other fetches that have waited. */
const [failureMs, seenFailureMs] = [30_000, 100];

export class RemoteReader {
  readonly finder: ObjectFinder;
  usedAt: number;
  readonly #options: RemoteReaderOptions;
  readonly #ranges = new Set<Range>();
  readonly #loads = new Map<number, Load>();
  readonly #failures = new Map<number, { readonly error: RemoteReadError; until: number }>();
  #truncations: number;

  constructor(options: RemoteReaderOptions) {
    this.#options = options;
    this.finder = new ObjectFinder(options);
    this.usedAt = options.clock.monotonic();
    this.#truncations = options.log.truncations;
  }

  /** True if nothing is lost with this reader. */
  get isEmpty(): boolean {
    const now = this.#options.clock.monotonic();
    for (const [offset, { until }] of this.#failures) if (until <= now) this.#failures.delete(offset);
    return this.#ranges.size + this.#loads.size + this.#failures.size === 0;
  }

  poll(wanted: ReadRange): ReadResult | undefined {
    const { log, clock, buffers } = this.#options;
    const { offset } = wanted;
    if (log.closed || offset < log.logStartOffset || !log.isRemote(offset)) return nothingRead;
    if (offset >= wanted.limitOffset) return nothingRead;
    this.usedAt = clock.monotonic();
    const room = buffers.responseRoom(wanted.minOneBatch);
    if (room === 0) return nothingRead;
    const range = this.#rangeWith(offset);
    if (range?.content !== undefined)
      return this.#serve(range, { ...wanted, maxBytes: Math.min(wanted.maxBytes, room) });
    if (range !== undefined || this.#loads.has(offset)) return undefined;
    const failure = this.#failures.get(offset);
    if (failure !== undefined && failure.until > this.usedAt) {
      failure.until = Math.min(failure.until, this.usedAt + seenFailureMs);
      throw failure.error;
    }
    if (buffers.loads >= loadsMax) throw new RemoteReadError('too many readers wait for the bucket');
    const before = this.#ranges.values().find(({ plan }) => plan.end === offset);
    this.#load(offset, before === undefined ? 0 : before.depth + 1, undefined);
    return undefined;
  }

  isLoading(offset: number): boolean {
    return this.#loadOf(offset) !== undefined;
  }

  async read(wanted: ReadRange): Promise<ReadResult> {
    for (;;) {
      const read = this.poll(wanted);
      if (read !== undefined) return read;
      await this.#loadOf(wanted.offset)?.ended;
    }
  }

  #loadOf(offset: number): Load | undefined {
    const range = this.#rangeWith(offset);
    return range?.content === undefined ? (range?.load ?? this.#loads.get(offset)) : undefined;
  }

  /** Prefers one that is loaded. */
  #rangeWith(offset: number): Range | undefined {
    const { log, buffers } = this.#options;
    // After a truncation, other objects may be valid.
    if (this.#truncations !== log.truncations)
      for (const { content } of this.#ranges) if (content !== undefined) buffers.evict(content);
    this.#truncations = log.truncations;
    let found: Range | undefined;
    for (const range of this.#ranges)
      if (range.plan.from <= offset && offset < range.plan.end && found?.content === undefined) found = range;
    return found;
  }

  #serve(range: Range, wanted: ReadRange): ReadResult {
    const { buffers } = this.#options;
    const [{ plan }, content, { offset }] = [range, range.content!, wanted];
    const { bytes } = content.chunk;
    const span = selectBatches(
      bytes,
      offset >= content.resumeOffset ? content.resumeAt : 0,
      content.length,
      wanted,
    );
    content.isFinished ||= span.end >= content.length;
    if (span.end < content.length)
      [content.resumeAt, content.resumeOffset] = [span.end, batchBaseOffset(bytes, span.end)];
    buffers.use(content);
    const batches =
      span.start < content.length ? bytes.subarray(span.start, span.end) : this.#gap(plan, wanted);
    if (batches.length === 0) return nothingRead;
    const chunk = buffers.copyForResponse(batches);
    const parts = [chunk.bytes.subarray(0, batches.length)];
    const end = nextOffsetOf(parts);
    const aborted = overlapping(plan.aborted, offset, end);
    this.#loadAhead(
      range,
      Math.min(range.depth, aheadMax, Math.floor(this.#share / this.#sizeAt(Infinity)) - 1),
    );
    return { parts, bytes: batches.length, chunks: [chunk], aborted };
  }

  /** The topic was compacted before its upload. An empty batch moves the reader over the removed offsets. */
  #gap({ end, object }: RangePlan, { offset, limitOffset }: ReadRange): Uint8Array {
    const batch = gapBatch(offset, Math.min(end, limitOffset, offset + 2 ** 31), object.leaderEpoch);
    setBatchCrc(batch, 0, this.#options.crc32c(batch, crcStart, batch.length));
    return batch;
  }

  get #share(): number {
    const { bytesMax, logs } = this.#options.buffers;
    return bytesMax / Math.max(1, logs);
  }

  #sizeAt(depth: number): number {
    const fair = 2 ** Math.floor(Math.log2(this.#share / aheadMax));
    return Math.max(mib, Math.min(mib * 2 ** depth, rangeBytesMax, fair));
  }

  #loadAhead({ plan: { end }, depth }: Range, count: number): void {
    if (count <= 0 || !this.#options.log.isRemote(end) || this.#options.buffers.loads >= loadsMax) return;
    const next = this.#rangeWith(end);
    if (next !== undefined) this.#loadAhead(next, count - 1);
    else if (!this.#loads.has(end) && !this.#failures.has(end)) this.#load(end, depth + 1, count - 1);
  }

  #load(offset: number, depth: number, ahead: number | undefined): void {
    const { buffers, clock, onLoaded } = this.#options;
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const load = { offset, depth, ahead, ended };
    this.#loads.set(offset, load);
    this.#failures.delete(offset);
    buffers.loads++;
    void this.finder
      .withObject(offset, (found) => this.#download(load, found))
      .catch((error: unknown) => {
        if (!(error instanceof RemoteReadError)) throw error;
        this.#failures.set(offset, { error, until: clock.monotonic() + failureMs });
      })
      .then(() => {
        this.#loads.delete(offset);
        buffers.loads--;
        resolve();
        onLoaded();
      });
  }

  async #download(load: Load, found: FoundObject): Promise<void> {
    const { log, buffers, calls, rate, damages } = this.#options;
    const { truncations } = log;
    const trailer = await this.finder.trailerOf(found.object);
    // A larger range may have failed in a block that the reader does not need yet.
    const depth = damages.has(found.object.key) ? 0 : load.depth;
    const plan = planRange(found, trailer, load.offset, this.#sizeAt(depth));
    const range: Range = { plan, depth, load };
    if (this.#ranges.size === 0) buffers.logs++;
    this.#ranges.add(range);
    const onEvicted = (): void => {
      this.#ranges.delete(range);
      if (this.#ranges.size === 0) buffers.logs--;
    };
    let chunk = buffers.take(plan.bytes, load.ahead !== undefined);
    try {
      while (chunk === undefined && load.ahead === undefined && !calls.isClosed) {
        await calls.pause(roomCheckMs);
        chunk = buffers.take(plan.bytes, false);
      }
      if (chunk === undefined && calls.isClosed) throw new RemoteReadError('the broker stops');
      if (chunk === undefined) return;
      this.#loadAhead(range, load.ahead ?? 0);
      await rate.take(plan.bytes);
      const length = await downloadRange(this.#options, plan, chunk.bytes);
      if (log.truncations !== truncations) return;
      range.content = {
        chunk,
        length,
        usedAt: 0,
        isFinished: false,
        onEvicted,
        resumeAt: 0,
        resumeOffset: 0,
      };
      buffers.use(range.content);
      damages.onRead(plan.object.key, plan.from, plan.end);
    } finally {
      if (range.content === undefined) onEvicted();
      if (range.content === undefined && chunk !== undefined) buffers.free(chunk);
    }
  }
}
