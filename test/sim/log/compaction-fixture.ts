// A log store with one compacted partition on the simulated disk, its cleaner, and the real codecs.

import type { LeaderEpoch, MonotonicMs, Offset, TopicId } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { LogCleaner } from '../../../broker/log/cleaner/log-cleaner.ts';
import { FilePool } from '../../../broker/log/segment/file-pool.ts';
import type { LogConfig } from '../../../broker/log/log-config.ts';
import { readCold } from '../../../broker/log/read/log-reader.ts';
import type { ReadResult } from '../../../broker/log/read/read-result.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { closeLogStore, type OpenedStore, openLogStore } from '../../../broker/log/recovery/store-open.ts';
import type { StoredPartition } from '../../../broker/log/stored-partition.ts';
import { TailCache } from '../../../broker/log/read/tail-cache.ts';
import { WriteAheadLog } from '../../../broker/log/wal/write-ahead-log.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { unlimitedBudget } from '../../../common/port/turn-budget.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import {
  batchBytes,
  batchCodec,
  batchHeader,
  batchRecordsCount,
} from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import { SimClock } from '../world/sim-clock.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { SimRandom } from '../world/sim-random.ts';
import { plainConfig } from './log-fixture.ts';

const directory = '/data';
const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ' as TopicId;

export interface CompactionOptions {
  readonly config?: Partial<LogConfig>;
  readonly mapBytesMax?: number;
  readonly seed?: number;
}

class TickingClock extends SimClock {
  readonly #onLook: () => void;

  constructor(time: { nowMs: number }, onLook: () => void) {
    super(time);
    this.#onLook = onLook;
  }

  override monotonic(): MonotonicMs {
    this.#onLook();
    return super.monotonic();
  }
}

export class CompactionFixture {
  readonly disk: SimDisk;
  readonly time: { nowMs: number } = { nowMs: 0 };
  readonly config: LogConfig;
  readonly #prng: Prng;
  readonly #pool = new ChunkPool({ chunkBytesMin: 1024, freeBytesMax: 1 << 20 });
  readonly #mapBytesMax: number;
  opened!: OpenedStore;
  stored!: StoredPartition;
  cleaner!: LogCleaner;
  /** Called at every pause of the cleaner. */
  onRest: () => void = () => undefined;
  /** Called after each checkpoint that the cleaner requests. */
  onCheckpoint: () => Promise<void> | void = () => undefined;

  constructor({ config = {}, mapBytesMax = 1 << 20, seed = 1 }: CompactionOptions = {}) {
    this.#prng = new Prng(seed);
    this.disk = new SimDisk({ prng: this.#prng.fork(), wallMs: () => new SimClock(this.time).wall() });
    this.#mapBytesMax = mapBytesMax;
    this.config = { ...plainConfig, cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0, ...config };
  }

  get log(): PartitionLog {
    return this.stored.log;
  }

  /** Milliseconds that pass at each read of the monotonic clock. With any, the cleaner pauses wherever it can. */
  tickMs = 0;

  get clock(): SimClock {
    const ticking = (): void => void (this.time.nowMs += this.tickMs);
    return new TickingClock(this.time, ticking);
  }

  static async open(options: CompactionOptions = {}): Promise<CompactionFixture> {
    const fixture = new CompactionFixture(options);
    fixture.disk.makeDirectory(directory);
    await fixture.disk.syncDirectory('/');
    await fixture.start();
    return fixture;
  }

  async start(): Promise<void> {
    const { disk, clock } = this;
    const random = new SimRandom(this.#prng.fork());
    const wal = await WriteAheadLog.open({
      disk,
      directory: `${directory}/wal`,
      crc32c,
      random,
      logger: silentLogger,
      limits: {
        fileBytes: 1 << 20,
        filesMax: 4,
        groupBytes: 1 << 18,
        batchBytesMax: 1 << 19,
        pendingBytesMax: 1 << 22,
      },
      onFailure: (error) => {
        throw error;
      },
    });
    const tail = new TailCache({
      pool: this.#pool,
      bytesMax: 1 << 16,
      copyBytesMax: 1 << 30,
      appendChunkBytes: 8192,
    });
    this.opened = await openLogStore({
      context: {
        disk,
        directory,
        files: new FilePool(disk, 5),
        keptMs: 0,
        tail,
        crc32c,
        clock,
        budget: unlimitedBudget,
        random,
        logger: silentLogger,
      },
      wal,
      foreign: false,
      removed: new Set(),
      known: (id) => (id === topicId ? { topic: 't', config: this.config } : undefined),
    });
    const { store, checkpointer } = this.opened;
    this.stored = this.partition(0);
    const pause = (): Promise<void> =>
      new Promise((resolve) =>
        setImmediate(() => {
          this.onRest();
          resolve();
        }),
      );
    this.cleaner = new LogCleaner({
      store,
      compression: nodeCompression,
      settings: () => ({ mapBytesMax: this.#mapBytesMax, loadFactor: 0.9, bytesPerSecond: 1e300 }),
      budget: { isSpent: () => this.tickMs > 0, nextSlice: pause },
      pause,
      checkpoint: () => checkpointer.run().then(() => this.onCheckpoint()),
      stableOffset: (stored) =>
        Math.min(
          stored.acknowledgeableOffset,
          stored.log.producers.transactions.firstOffset(stored.acknowledgeableOffset),
        ) as Offset,
    });
  }

  /** Creates the partition if it does not exist. `stored` is partition 0. */
  partition(partition: number): StoredPartition {
    const { store } = this.opened;
    return store.get('t', partition) ?? store.add({ topic: 't', topicId, partition }, this.config);
  }

  /** Appends a batch and waits until it is durable. Returns its base offset. */
  async append(bytes: Uint8Array, stored: StoredPartition = this.stored, epoch = 0): Promise<number> {
    const { store } = this.opened;
    const placed = store.append(stored, bytes, undefined, epoch as LeaderEpoch);
    store.endOfTurn();
    while (stored.acknowledgeableOffset < placed.nextOffset)
      await new Promise((resolve) => setImmediate(resolve));
    return placed.baseOffset;
  }

  /** Rolls the active segment and cleans the log if it is due. Returns the number of cleanings. */
  async clean(): Promise<number> {
    this.log.roll();
    return this.cleaner.run();
  }

  async restart(): Promise<void> {
    await closeLogStore(this.opened.store, this.opened.checkpointer, 1);
    await this.start();
  }

  /** Restarts the store after a power cut. */
  async cutPower(): Promise<void> {
    const { disk } = this;
    (this as { disk: SimDisk }).disk = disk.survivor(this.#prng);
    await this.start();
  }

  cold(offset: number, maxBytes: number = 1 << 20): Promise<ReadResult> {
    const range = { offset, limitOffset: this.log.logEndOffset, maxBytes, minOneBatch: true };
    return readCold(this.log, range, { pool: this.#pool, crc32c });
  }

  /** The batches of the files, in order. */
  batches(): Uint8Array[] {
    return this.log.segments.flatMap((segment) => {
      const bytes = new Uint8Array(segment.size);
      if (segment.size > 0) this.log.context.files.use(segment.logPath).readSync(bytes, 0);
      const batches: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
        batches.push(bytes.slice(at, at + batchBytes(bytes, at)));
      return batches;
    });
  }

  /** The records of the files, in order. */
  async records(): Promise<KafkaRecord[]> {
    const records: KafkaRecord[] = [];
    for (const bytes of this.batches()) records.push(...(await recordsOfBatch(bytes)));
    return records;
  }
}

export async function recordsOfBatch(bytes: Uint8Array): Promise<KafkaRecord[]> {
  if (batchRecordsCount(bytes, 0) === 0) return [];
  const stored = batchPayload(bytes, 0, bytes.length);
  const payload = await nodeCompression.decompress(batchCodec(bytes, 0), stored, 1 << 24);
  return [...decodeRecords(batchHeader(bytes, 0), batchCodec(bytes, 0) === 0 ? stored : payload)];
}
