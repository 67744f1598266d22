// Reads the records of one log from the bucket. A download belongs to no fetch: it goes on when the fetch ends, and all
// readers share it. A fetch polls, serves its other partitions meanwhile, and is woken when the download ends.
//
//   poll -> load: find the object -> range: downloading -> range: downloaded -> evicted
//              (object-finder.ts)    (range-download.ts)   (read-buffers.ts)
//                      |                     |
//                      +---------------------+--> failure: the next poll throws it
//
// The first range of a reader has 1 MiB. Each following one is twice as large, up to 8 MiB, and up to four are read
// ahead. When many logs are read at once, each gets smaller and fewer ranges.
//
// One download gives a range of consecutive blocks of one object (`range-download.ts`).

import type { Timers } from '../../../../common/port/timers.ts';
import { batchBaseOffset, crcStart, setBatchCrc } from '../../../../common/protocol/record-batch.ts';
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
import { gapBatch } from '../../../log/batch/empty-batches.ts';

export interface RemoteReaderOptions extends ObjectFinderOptions {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Timers;
  readonly buffers: ReadBuffers;
  readonly rate: TransferRate;
  /** Called when a download has ended or failed, to wake the waiting fetches. */
  readonly onLoaded: () => void;
}

/** Consecutive blocks of one object, which are downloaded with one request. */
interface Range {
  readonly plan: RangePlan;
  /**
   * The number of consecutive ranges that were read before this one. The size of ranges and the read-ahead grow with
   * it.
   */
  readonly depth: number;
  state: RangeState;
}

/** A range whose download fails, or whose content is evicted, is removed. */
type RangeState =
  /** The load waits for memory, for the limit of the rate, or for the bytes. */
  | { readonly kind: 'downloading'; readonly load: Load }
  | { readonly kind: 'downloaded'; readonly content: RangeContent };

interface RangeContent extends ReadBuffer {
  /** The size of the batches in the chunk. */
  readonly length: number;
  /** The byte position and the offset of the batch at which the last read stopped. The next read need not search before it. */
  resumeAt: number;
  resumeOffset: number;
}

type LoadPurpose =
  /** A reader waits for the range. So the load waits for memory if there is none. */
  | { readonly kind: 'demand' }
  /** Nobody waits, so the load gives up if there is no memory. `further` more ranges are read ahead after it. */
  | { readonly kind: 'read-ahead'; readonly further: number };

/** The running work for one offset: the search for its object, and the download of its range. */
interface Load {
  readonly offset: number;
  readonly depth: number;
  readonly purpose: LoadPurpose;
  readonly ended: Promise<void>;
}

const mib = 1 << 20;
const rangeBytesMax = 8 * mib;
const aheadMax = 4;
/** The maximum number of running and queued loads, over all logs of the broker. */
const loadsMax = 2_048;
/** A load that waits for memory tries again at this interval. */
const roomCheckMs = 10;
/** The error of a failed load is kept for this time, so that the next fetch of its offset gets it. */
const failureMs = 30_000;
/** Once a fetch has got the error, it is kept only for this time, for the other fetches that waited for the same load. */
const seenFailureMs = 100;

export class RemoteReader {
  readonly finder: ObjectFinder;
  /** The monotonic time of the last poll. `RemotePartition` drops a reader that is idle. */
  usedAt: number;
  readonly #options: RemoteReaderOptions;
  readonly #ranges = new Set<Range>();
  /** The running loads, by their offset. */
  readonly #loads = new Map<number, Load>();
  /** The errors of failed loads, by their offset. */
  readonly #failures = new Map<number, { readonly error: RemoteReadError; until: number }>();
  /** The number of truncations of the log when the ranges were last checked. */
  #truncations: number;

  constructor(options: RemoteReaderOptions) {
    this.#options = options;
    this.finder = new ObjectFinder(options);
    this.usedAt = options.clock.monotonic();
    this.#truncations = options.log.truncations;
  }

  /** True if the reader has no range, no load and no error to report, so that it can be dropped. */
  get isEmpty(): boolean {
    const now = this.#options.clock.monotonic();
    for (const [offset, { until }] of this.#failures) if (until <= now) this.#failures.delete(offset);
    return this.#ranges.size + this.#loads.size + this.#failures.size === 0;
  }

  /**
   * Returns the batches if they are in memory. Otherwise it returns undefined, and begins their download unless that is
   * running. Throws RemoteReadError if the download has failed.
   */
  poll(wanted: ReadRange): ReadResult | undefined {
    const { log, clock, buffers } = this.#options;
    const { offset } = wanted;
    // `isRemote` is false for offsets that are on this disk. `nothingRead` is a result without batches.
    if (log.closed || offset < log.logStartOffset || !log.isRemote(offset)) return nothingRead;
    if (offset >= wanted.limitOffset) return nothingRead;
    this.usedAt = clock.monotonic();
    const room = buffers.responseRoom(wanted.minOneBatch);
    if (room === 0) return nothingRead;
    this.#evictAfterTruncation();
    const range = this.#rangeWith(offset);
    if (range?.state.kind === 'downloaded')
      return this.#serve(range, range.state.content, {
        ...wanted,
        maxBytes: Math.min(wanted.maxBytes, room),
      });
    if (range !== undefined || this.#loads.has(offset)) return undefined;
    const failure = this.#failures.get(offset);
    if (failure !== undefined && failure.until > this.usedAt) {
      failure.until = Math.min(failure.until, this.usedAt + seenFailureMs);
      throw failure.error;
    }
    if (buffers.loads >= loadsMax) throw new RemoteReadError('too many readers wait for the bucket');
    const before = this.#ranges.values().find(({ plan }) => plan.end === offset);
    this.#load(offset, before === undefined ? 0 : before.depth + 1, { kind: 'demand' });
    return undefined;
  }

  isLoading(offset: number): boolean {
    return this.#loadOf(offset) !== undefined;
  }

  /** Like `poll`, but it waits for the download. Rejects with RemoteReadError. */
  async read(wanted: ReadRange): Promise<ReadResult> {
    for (;;) {
      const read = this.poll(wanted);
      if (read !== undefined) return read;
      await this.#loadOf(wanted.offset)?.ended;
    }
  }

  /** Returns the running load that a reader of `offset` must wait for. */
  #loadOf(offset: number): Load | undefined {
    const range = this.#rangeWith(offset);
    if (range === undefined) return this.#loads.get(offset);
    return range.state.kind === 'downloading' ? range.state.load : undefined;
  }

  /** Evicts all downloaded ranges if the log was truncated, because other objects may be valid now. */
  #evictAfterTruncation(): void {
    const { log, buffers } = this.#options;
    if (this.#truncations === log.truncations) return;
    this.#truncations = log.truncations;
    for (const { state } of this.#ranges) if (state.kind === 'downloaded') buffers.evict(state.content);
  }

  /** Returns a range that has `offset`, preferably a downloaded one. */
  #rangeWith(offset: number): Range | undefined {
    let downloading: Range | undefined;
    for (const range of this.#ranges) {
      if (offset < range.plan.from || offset >= range.plan.end) continue;
      if (range.state.kind === 'downloaded') return range;
      downloading = range;
    }
    return downloading;
  }

  #serve(range: Range, content: RangeContent, wanted: ReadRange): ReadResult {
    const { buffers } = this.#options;
    const { plan } = range;
    const { offset } = wanted;
    const { bytes } = content.chunk;
    const span = selectBatches(
      bytes,
      offset >= content.resumeOffset ? content.resumeAt : 0,
      content.length,
      wanted,
    );
    content.isFinished ||= span.end >= content.length;
    if (span.end < content.length) {
      content.resumeAt = span.end;
      content.resumeOffset = batchBaseOffset(bytes, span.end);
    }
    buffers.use(content);
    const batches =
      span.start < content.length ? bytes.subarray(span.start, span.end) : this.#gap(plan, wanted);
    if (batches.length === 0) return nothingRead;
    const chunk = buffers.copyForResponse(batches);
    const parts = [chunk.bytes.subarray(0, batches.length)];
    const end = nextOffsetOf(parts);
    const aborted = overlapping(plan.aborted, offset, end);
    // One range of this log's share of the memory is the one that is being read.
    const rangesThatFit = Math.floor(this.#share / this.#sizeAt(Infinity)) - 1;
    this.#loadAhead(range, Math.min(range.depth, aheadMax, rangesThatFit));
    return { parts, bytes: batches.length, chunks: [chunk], aborted };
  }

  /** Returns an empty batch that moves the consumer over offsets which compaction removed before the upload. */
  #gap({ end, object }: RangePlan, { offset, limitOffset }: ReadRange): Uint8Array {
    const batch = gapBatch(offset, Math.min(end, limitOffset, offset + 2 ** 31), object.leaderEpoch);
    setBatchCrc(batch, 0, this.#options.crc32c(batch, crcStart, batch.length));
    return batch;
  }

  /** This log's share of the memory for ranges, in bytes. */
  get #share(): number {
    const { bytesMax, logs } = this.#options.buffers;
    return bytesMax / Math.max(1, logs);
  }

  /** The maximum size of a range at this depth, in bytes. */
  #sizeAt(depth: number): number {
    const fair = 2 ** Math.floor(Math.log2(this.#share / aheadMax));
    return Math.max(mib, Math.min(mib * 2 ** depth, rangeBytesMax, fair));
  }

  /** Makes sure that the `count` ranges after the given one are in memory or being loaded. */
  #loadAhead({ plan: { end }, depth }: Range, count: number): void {
    if (count <= 0 || !this.#options.log.isRemote(end) || this.#options.buffers.loads >= loadsMax) return;
    const next = this.#rangeWith(end);
    if (next !== undefined) this.#loadAhead(next, count - 1);
    else if (!this.#loads.has(end) && !this.#failures.has(end))
      this.#load(end, depth + 1, { kind: 'read-ahead', further: count - 1 });
  }

  #load(offset: number, depth: number, purpose: LoadPurpose): void {
    const { buffers, clock, onLoaded } = this.#options;
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const load = { offset, depth, purpose, ended };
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
    // A damaged object is read in small ranges, because the damage may be in a block that the reader does not need yet.
    const depth = damages.has(found.object.key) ? 0 : load.depth;
    const plan = planRange(found, trailer, load.offset, this.#sizeAt(depth));
    const range: Range = { plan, depth, state: { kind: 'downloading', load } };
    this.#add(range);
    const { purpose } = load;
    let chunk = buffers.take(plan.bytes, purpose.kind === 'read-ahead');
    try {
      while (chunk === undefined && purpose.kind === 'demand' && !calls.isClosed) {
        await calls.pause(roomCheckMs);
        chunk = buffers.take(plan.bytes, false);
      }
      if (chunk === undefined && calls.isClosed) throw new RemoteReadError('the broker stops');
      if (chunk === undefined) return;
      if (purpose.kind === 'read-ahead') this.#loadAhead(range, purpose.further);
      await rate.take(plan.bytes);
      const length = await downloadRange(this.#options, plan, chunk.bytes);
      if (log.truncations !== truncations) return;
      const content: RangeContent = {
        chunk,
        length,
        usedAt: 0,
        isFinished: false,
        onEvicted: () => this.#remove(range),
        resumeAt: 0,
        resumeOffset: 0,
      };
      range.state = { kind: 'downloaded', content };
      buffers.use(content);
      damages.onRead(plan.object.key, plan.from, plan.end);
    } finally {
      // The download has failed, or was given up.
      if (range.state.kind === 'downloading') {
        this.#remove(range);
        if (chunk !== undefined) buffers.free(chunk);
      }
    }
  }

  #add(range: Range): void {
    if (this.#ranges.size === 0) this.#options.buffers.logs++;
    this.#ranges.add(range);
  }

  #remove(range: Range): void {
    this.#ranges.delete(range);
    if (this.#ranges.size === 0) this.#options.buffers.logs--;
  }
}
