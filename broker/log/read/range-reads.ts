// Reads stored batches as a range of their file, for a connection that can send one.
//
// - A range is verified before its response is encoded.
// - It holds a lease on its file until it is released, so retention, compaction and renamed folders do not disturb it.
// - Anything unusual gives undefined. A normal read follows, which finds and reports damage and errors of the disk.

import { assert } from '../../../common/base/assert.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { BatchCheck, CheckedBatches, FileRange, FileRanges } from '../../../common/port/file-ranges.ts';
import { batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { Segment } from '../segment/segment.ts';
import { readBytesMax } from './log-reader.ts';
import type { ReadRange, ReadResult } from './read-result.ts';

export interface RangeReadsOptions {
  readonly port: FileRanges;
  /** Each unsent range may keep a file and a socket open. */
  readonly unsentMax: number;
}

type RangeRead = ReadResult | undefined;
type InTurn = (read: () => Promise<RangeRead>) => Promise<RangeRead>;

interface RangePlan {
  readonly log: PartitionLog;
  readonly segment: Segment;
  readonly truncations: number;
  readonly check: BatchCheck;
}

const isCurrent = ({ log, segment, truncations }: RangePlan): boolean =>
  !log.closed && !segment.removed && segment.truncations === truncations;

function ignoreDiskError(error: unknown): undefined {
  if (error instanceof DiskError) return undefined;
  throw error;
}

export class RangeReads {
  readonly #options: RangeReadsOptions;
  readonly #inTurn: InTurn;
  #unsent = 0;

  constructor(options: RangeReadsOptions, inTurn: InTurn) {
    this.#options = options;
    this.#inTurn = inTurn;
  }

  read(log: PartitionLog, range: ReadRange): RangeRead | Promise<RangeRead> {
    const plan = this.#plan(log, range);
    if (plan === undefined || !this.#options.port.prepare()) return undefined;
    return this.#inTurn(() => this.#check(plan).catch(ignoreDiskError));
  }

  #plan(
    log: PartitionLog,
    { offset, limitOffset: visibleEnd, maxBytes: asked, fileRangeBelow = 0 }: ReadRange,
  ): RangePlan | undefined {
    const { port, unsentMax } = this.#options;
    if (asked < port.bytesMin || this.#unsent >= unsentMax || log.closed || log.quarantined.size > 0)
      return undefined;
    const segment = log.segments[log.segmentIndexFor(offset)]!;
    // A normal read loads a missing index.
    const { size, baseOffset, nextOffset, truncations, offsetIndex: index } = segment;
    const limitOffset = Math.min(visibleEnd, fileRangeBelow, nextOffset);
    if (index === undefined || segment.removed || offset < baseOffset || offset >= limitOffset)
      return undefined;
    const maxBytes = Math.min(asked, readBytesMax);
    const from = index.lookup(offset - baseOffset);
    const startMax = index.lookupAbove(offset - baseOffset) ?? size;
    const endMax = Math.min(startMax + maxBytes, index.lookupAbove(limitOffset - baseOffset) ?? size);
    if (endMax - from < port.bytesMin) return undefined;
    // The header after the last batch confirms the offsets of that batch.
    const to = Math.min(size, endMax + batchHeaderBytes);
    const check = { from, to, offset, limitOffset, maxBytes, segment: { size, baseOffset, nextOffset } };
    return { log, segment, truncations, check };
  }

  async #check(plan: RangePlan): Promise<RangeRead> {
    if (!isCurrent(plan)) return undefined;
    const { log, segment, check } = plan;
    const { port } = this.#options;
    const lease = log.context.files.lease(segment.logPath);
    try {
      const found = await port.check(lease.file, check);
      if (typeof found === 'string' || !isCurrent(plan)) return undefined;
      const cached = port.cachedPages(lease.file, found.position, found.length);
      if (cached === 'some') return undefined;
      return this.#result(plan, found, cached === 'all');
    } finally {
      lease.release();
    }
  }

  #result(
    { log, segment, truncations, check }: RangePlan,
    found: CheckedBatches,
    mustBeCached: boolean,
  ): RangeRead {
    if (this.#unsent >= this.#options.unsentMax) return undefined;
    const { position, length, nextOffset, records } = found;
    assert(
      nextOffset <= check.limitOffset && position + length <= segment.size,
      'a range lies within its limits',
    );
    const lease = log.context.files.lease(segment.logPath);
    const range: FileRange = {
      file: lease.file,
      position,
      length,
      mustBeCached,
      isRevoked: false,
      onRevoke: undefined,
    };
    segment.ranges.add(range);
    this.#unsent++;
    const release = (): void => {
      if (segment.ranges.remove(range)) this.#unsent--;
      lease.release();
    };
    const end = { segment, position: position + length, truncations };
    return { parts: [], chunks: [], bytes: length, end, inFile: { range, nextOffset, records, release } };
  }
}
