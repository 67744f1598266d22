// A log whose reads may return ranges of files, with a clock that the story moves.

import assert from 'node:assert/strict';
import { ReadPath } from '../../../broker/host/replication/read/read-path.ts';
import type { SequentialReadLimits } from '../../../broker/limits.ts';
import type { LogConfig } from '../../../broker/log/log-config.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import {
  type ReadRange,
  type ReadResult,
  releaseRead,
  type SendPath,
  sendPathOf,
} from '../../../broker/log/read/read-result.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { FileRanges } from '../../../common/port/file-ranges.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { LogFixture } from '../log/log-fixture.ts';
import { SimClock } from '../world/sim-clock.ts';
import { inodeOf, simFileRanges } from '../world/sim-file-ranges.ts';
import type { SimInode } from '../world/sim-inode.ts';
import type { SimWorld } from '../world/sim-world.ts';

export const unsentMax = 4;

export class RangeFixture {
  readonly stored: LogFixture;
  readonly log: PartitionLog;
  readonly port: FileRanges;
  trustMs = 100_000;
  readonly readPath: ReadPath;

  constructor({ timers, prng }: SimWorld, config: Partial<LogConfig> = {}, limits?: SequentialReadLimits) {
    this.stored = new LogFixture(config);
    this.log = this.stored.log;
    this.port = simFileRanges(timers, { prng, evictionChance: 0, count: () => {} });
    const trust = { port: this.port, clock: new SimClock(timers) };
    this.log.context.files.trust = trust;
    const ranges = { ...trust, unsentMax, trustMs: () => this.trustMs };
    this.readPath = new ReadPath({
      pool: this.stored.pool,
      crc32c,
      coldReadsMax: 2,
      ranges,
      ...(limits && { inAdvance: { tasks: timers, limits } }),
    });
  }

  /** The log has ten synced batches, of one record and about 10,000 bytes each. */
  static async filled(world: SimWorld, limits?: SequentialReadLimits): Promise<RangeFixture> {
    const fixture = new RangeFixture(world, {}, limits);
    for (let count = 0; count < 10; count++) fixture.append(batchOfBytes(10_000));
    await fixture.log.active.sync();
    return fixture;
  }

  get inode(): SimInode {
    return inodeOf(this.log.context.files.use(this.log.active.logPath));
  }

  append(batch: Uint8Array): void {
    this.stored.append(batch, 1);
    this.log.tail.clear();
  }

  /** The next read of this byte gets it wrong. */
  damageAndEvict(position: number): void {
    this.inode.damageDevice(position);
    assert.ok(this.inode.evict(position));
  }

  async read(range: Partial<ReadRange> = {}): Promise<ReadResult> {
    const end = this.log.logEndOffset;
    return this.readPath.read(this.log, {
      offset: 0,
      limitOffset: end,
      fileRangeBelow: end,
      maxBytes: 1 << 20,
      minOneBatch: true,
      ...range,
    });
  }

  async pathOf(range: Partial<ReadRange> = {}): Promise<SendPath> {
    const read = await this.read(range);
    releaseRead(read);
    return sendPathOf(read);
  }
}
