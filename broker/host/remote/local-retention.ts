// Drops the segments of tiered topics from this disk: by `local.retention.*`, and the oldest ones when the disk fills. A segment goes only
// when verified, valid objects have all its records. Followers learn that from their leader.
//
// Segments are rolled early, because only sealed ones can go, and the default size may exceed the local retention or the whole disk.

import { assert } from '../../../common/base/assert.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { localRetention, type TieringLimits } from '../../core/remote/tiering-rules.ts';
import type { ValidOffsets } from '../../core/remote/valid-offsets.ts';
import { bucketLimits } from '../../limits.ts';
import { dropUploaded } from '../../log/local-start.ts';
import type { LogStore } from '../../log/log-store.ts';
import { expiredSegments } from '../../log/retention.ts';
import { type SealedSegment, sealedSegments } from '../../log/segment/sealed-segments.ts';
import { activeAge, boundFirstTimes } from '../../log/segment/segment-age.ts';
import type { HostedTopic } from '../replication/replica-manager.ts';
import type { Replica } from '../replication/replica.ts';

export interface TieredReplica {
  readonly topic: HostedTopic;
  readonly replica: Replica;
  /** As the leader of the present epoch knows it. */
  readonly uploaded: ValidOffsets | undefined;
}

interface Drop {
  readonly replica: Replica;
  readonly truncations: number;
  readonly uploaded: ValidOffsets | undefined;
  /** The segments that may go, oldest first. */
  readonly segments: readonly SealedSegment[];
  /** The segments that go end here. */
  end: number;
}

/** A disk that fills gets this much more room than its limit needs. */
const spareShare = 0.05;
/** The active segments of all tiered logs stay near this share of the disk. */
const activeShare = 1 / 8;
const rolledBytesMin = 1 << 20;

export class LocalRetention {
  isDiskFilling = false;
  readonly #store: LogStore;

  constructor(store: LogStore) {
    this.#store = store;
  }

  /** Never rejects for a failure of the disk. */
  async run(tiered: readonly TieredReplica[]): Promise<void> {
    const store = this.#store;
    if (tiered.length === 0 || store.state === 'offline') return;
    const drops: Drop[] = [];
    this.#guarded(() => {
      const { freeBytes, totalBytes } = store.context.disk.space(store.context.directory);
      const excess = (1 - bucketLimits.diskPercentMax / 100) * totalBytes - freeBytes;
      this.isDiskFilling = excess >= 0 || store.state === 'full';
      const activeBytesMax = Math.max(rolledBytesMin, (totalBytes * activeShare) / tiered.length);
      for (const one of tiered) this.#guarded(() => void drops.push(...this.#plan(one, activeBytesMax)));
      if (this.isDiskFilling) takeOldest(drops, Math.max(0, excess) + spareShare * totalBytes);
    });
    for (const drop of drops)
      await this.#drop(drop).catch((error: unknown) => {
        if (!(error instanceof DiskError)) throw error;
        if (!drop.replica.stored.log.closed) store.onWriteFailure(error);
      });
  }

  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#store.onWriteFailure(error);
    }
  }

  #plan({ topic, replica, uploaded }: TieredReplica, activeBytesMax: number): Drop[] {
    const { log } = replica.stored;
    if (replica.isRewriting || log.closed) return [];
    const { localStartOffset, truncations } = log;
    // Below `from`, this replica may have the last copy of records that the bucket has lost.
    const covered = uploaded !== undefined && uploaded.from <= localStartOffset ? uploaded.end : 0;
    const limit = Math.max(localStartOffset, Math.min(covered, replica.lastStableOffset));
    const limits = localRetention(topic.config);
    // While uploads are behind, more segments would free nothing. A full disk has no room for the indexes of a sealed one.
    const keepsUp = limit >= log.active.baseOffset;
    const isDue = log.active.size >= activeBytesMax || (keepsUp && this.#isActiveDue(replica, limits));
    if (isDue && this.#store.state === 'online') {
      this.#store.endOfTurn();
      if (log.roll()) replica.stored.checkpointDue = true;
    }
    if ((log.segments[1]?.baseOffset ?? Infinity) > limit) return [];
    const sealed = sealedSegments(log);
    const config = { ...limits, cleanupPolicy: ['delete'] as const };
    const facts = {
      sealed,
      activeBytes: log.active.size,
      logStartOffset: localStartOffset,
      highWatermark: limit,
      config,
    };
    const end = sealed[expiredSegments(facts, this.#store.context.clock.wall()) - 1]?.nextBaseOffset ?? 0;
    const segments = sealed.filter(({ nextBaseOffset }) => nextBaseOffset <= limit);
    return [{ replica, truncations, uploaded, segments, end }];
  }

  #isActiveDue({ stored: { log } }: Replica, { retentionMs, retentionBytes }: TieringLimits): boolean {
    const { active } = log;
    if (active.size === 0) return false;
    if (retentionBytes >= 0 && active.size >= Math.max(rolledBytesMin, retentionBytes / 4)) return true;
    const now = this.#store.context.clock.wall();
    boundFirstTimes(active, now);
    return retentionMs >= 0 && activeAge(active, now, now) >= retentionMs;
  }

  async #drop({ replica, truncations, uploaded, segments, end }: Drop): Promise<void> {
    const { stored } = replica;
    const { log } = stored;
    // An earlier drop has waited for the disk.
    if (log.closed || replica.isRewriting || log.truncations !== truncations || this.#store.isClosed) return;
    if (end <= log.logStartOffset || stored.pendingStarts > 0) return;
    const limit = Math.min(end, Math.max(stored.coveredOffset, log.localStartOffset));
    if (limit < end) {
      stored.checkpointDue = true;
      this.#store.askForCheckpoint();
    }
    const offset = segments.findLast(({ nextBaseOffset }) => nextBaseOffset <= limit)?.nextBaseOffset ?? 0;
    if (offset <= log.logStartOffset || offset < log.localStartOffset) return;
    const isCovered =
      uploaded !== undefined && uploaded.from <= log.localStartOffset && offset <= uploaded.end;
    assert(
      isCovered || offset === log.localStartOffset,
      'a segment leaves the disk only when verified objects have its records',
    );
    await dropUploaded(this.#store, stored, offset as Offset);
  }
}

/** Extends the drops by the oldest segments of all logs, until they free `bytes`. */
function takeOldest(drops: readonly Drop[], bytes: number): void {
  const candidates = drops.flatMap((drop) => {
    let time = 0;
    return drop.segments.map((segment) => {
      time = segment.nextBaseOffset <= drop.end ? 0 : Math.max(time, segment.maxTimestamp ?? 0);
      return { drop, segment, time };
    });
  });
  let missing = bytes;
  for (const { drop, segment } of candidates.sort((left, right) => left.time - right.time)) {
    if (missing <= 0) return;
    drop.end = Math.max(drop.end, segment.nextBaseOffset);
    missing -= segment.bytes;
  }
}
