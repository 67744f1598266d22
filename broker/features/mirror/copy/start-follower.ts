// Moves the start of a mirrored log to that of its source partition, as far as the records are committed.
//
// Each disk keeps the records that the move removes. Before the move, `start-notes.ts` makes the bucket keep
// their objects too. While the bucket fails, the start passes only records that the leader's disk has, or
// that retention has expired.
//
// See `docs/internals/mirror-log.md#the-copy`.

import { assert } from '../../../../common/base/assert.ts';
import { expiryTime } from '../../../../common/port/clock.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { RemoteReadError } from '../../../log/read/read-result.ts';
import { expiredSegments } from '../../../log/retention.ts';
import { sealedSegments } from '../../../log/segment/sealed-segments.ts';
import type { TieredStorage } from '../../tiering/tiered-storage.ts';
import type { CopyContext } from './copy-context.ts';
import { type LedPartition, retainedBelow } from './log-starts.ts';

const retryMs = 2_000;

export class StartFollower {
  readonly #context: CopyContext;
  readonly #led: LedPartition;
  readonly #mayMove: () => boolean;
  /** The start of the source partition. */
  wanted = 0;
  /** The objects need no further note for a start up to this offset. */
  #notedStart = 0;
  #isNoting = false;
  /** Why the last note has failed. */
  #failure: string | undefined;

  constructor(context: CopyContext, led: LedPartition, mayMove: () => boolean) {
    this.#context = context;
    this.#led = led;
    this.#mayMove = mayMove;
  }

  /** A promotion waits for the start too. */
  get problem(): MirrorProblem | undefined {
    const start = Math.max(this.#notedStart, this.#led.leader.stored.log.logStartOffset);
    if (this.#failure === undefined || this.wanted <= start) return undefined;
    const message = `The bucket must keep the records that the source has deleted below offset ${this.wanted}, but it fails: ${this.#failure}`;
    return { cause: 'cannot-write', message };
  }

  /** After a failure, the next answer of the source cluster repeats this call. */
  follow(): void {
    const { tiered } = this.#context;
    const { leader } = this.#led;
    const { log } = leader.stored;
    const start = Math.min(this.wanted, leader.highWatermark);
    if (start <= log.logStartOffset || this.#isNoting || !this.#mayMove()) return;
    const hasObjects = log.hasRemoteRecords || (tiered?.uploadedOffset(leader) ?? 0) > log.logStartOffset;
    if (tiered === undefined || !hasObjects || start <= this.#notedStart) this.#move(start);
    else tiered.track(this.#noteAndMove(tiered, start));
  }

  #move(start: number): void {
    assert(start <= this.wanted, 'the copy deletes only records that the source has deleted');
    assert(this.#mayMove(), 'a mirror deletes records only while it is the writer of the partition');
    this.#context.replicas.store
      .deleteRecordsBefore(this.#led.leader.stored, start as Offset, 'source-start')
      .catch((error: unknown) => {
        if (!(error instanceof DiskError)) throw error;
      });
  }

  async #noteAndMove(tiered: TieredStorage, start: number): Promise<void> {
    this.#isNoting = true;
    try {
      if (await this.#mayPassRetained(start)) await tiered.noteSourceStart(this.#led.leader, start);
      this.#notedStart = start;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (this.#mayMove() && !this.#needsNote(tiered)) this.#notedStart = start;
      else {
        this.#failure = error.message;
        await tiered.calls.pause(retryMs);
      }
    }
    if (this.#notedStart === start) this.#failure = undefined;
    this.#isNoting = false;
    if (this.#notedStart === start && this.#mayMove()) this.#move(Math.min(start, this.wanted));
  }

  /** The usual retention of the source removes only expired records, although their object may have newer ones. */
  async #mayPassRetained(start: number): Promise<boolean> {
    const { cleanupPolicy, retentionMs } = this.#led.topic.config;
    if (retentionMs < 0 || !cleanupPolicy.includes('delete')) return true;
    try {
      return (await retainedBelow(this.#context, this.#led, start)) !== undefined;
    } catch (error) {
      if (!(error instanceof RemoteReadError)) throw error;
      return true;
    }
  }

  /** False if retention has expired all records that only the bucket has. It needs no request, so an outage does not stop retention. */
  #needsNote(tiered: TieredStorage): boolean {
    const { leader } = this.#led;
    const { log } = leader.stored;
    if (!log.hasRemoteRecords) return false;
    try {
      const { logStartOffset, localStartOffset, config } = log;
      const sealed = sealedSegments(log).filter(({ nextBaseOffset }) => nextBaseOffset > localStartOffset);
      const local = { sealed, activeBytes: log.active.size, logStartOffset, highWatermark: Infinity, config };
      const remote = tiered.retentionOf(leader, local)?.segments;
      if (remote === undefined) return true;
      const all = { ...local, sealed: [...remote, ...sealed] };
      return expiredSegments(all, expiryTime(this.#context.ports.clock)) < remote.length;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return true;
    }
  }
}
