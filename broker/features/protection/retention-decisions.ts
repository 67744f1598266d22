// Decides which records retention may delete, for the partitions that this broker leads. Followers delete only what their leader has deleted.
//
// 1. Segments that a named group has not read stay, up to a limit (`retention-holds.ts`). With `caudal.retention.paused`, all segments
//    stay that have expired only by time. A nearly full disk ends both.
// 2. The other expired segments are announced to the coordinators, which store what their groups lose.
// 3. If a coordinator does not respond, the segments stay for an hour, unless a disk is nearly full.
//
// A full disk is no reason to delete records that are only in the bucket. The topic of the schema registry loses no records while the
// registry is on, also if it got `cleanup.policy=delete` before. A mirrored partition follows the log start of its source cluster
// instead of its own limits.
//
// See `docs/internals/protection.md#retention`.

import { assert } from '../../../common/base/assert.ts';
import { expiryTime } from '../../../common/port/clock.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { isOwnedByRegistry } from '../../core/metadata/feature-records/schemas-topic.ts';
import { isWritable } from '../../core/metadata/feature-records/topic-mirror.ts';
import { markersMax, readDataEnd } from '../../log/read/data-end.ts';
import type { Housekeeping } from '../../log/housekeeping.ts';
import { expiredSegments, type RetentionFacts } from '../../log/retention.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { AnnounceChangesRequestExpiry as Expiry } from '../../../common/protocol/generated/announce-changes.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../host/replication/hosting/hosted-topics.ts';
import type { Replica } from '../../host/replication/replica.ts';
import type { ExpiryAnnouncer } from './expiry-announcer.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { type HoldWarning, RetentionHolds } from './retention-holds.ts';
import { expiryVerdict, holdLimits } from './rules/expiry-rules.ts';
import { withoutOuterGaps } from '../../../common/protocol/history/offset-gaps.ts';

interface Due {
  readonly topic: HostedTopic;
  /** The expiries hold only while it leads. Afterwards the log may be truncated, and get other records at the same offsets. */
  readonly leader: PartitionLeader;
  readonly expiries: readonly Expiry[];
}

/** A log whose objects in the bucket count as its oldest segments. */
interface WholeLog extends RetentionFacts {
  /** This many of the oldest segments go whatever their age: tiering was turned off with deletion, or their objects are gone. */
  readonly abandonedCount: number;
}

export class RetentionDecisions {
  readonly #dependencies: ReaderDependencies;
  #warnings: ReadonlyMap<string, HoldWarning> = new Map();
  readonly #announcer: ExpiryAnnouncer;

  constructor(dependencies: ReaderDependencies, announcer: ExpiryAnnouncer) {
    this.#announcer = announcer;
    this.#dependencies = dependencies;
  }

  /** As of the last pass. */
  warnings(): Iterable<HoldWarning> {
    return this.#warnings.values();
  }

  /** Returns a function that gives the new log start offset of a partition, or undefined once that leadership has ended. */
  async decide(housekeeping: Housekeeping): Promise<(stored: StoredPartition) => Offset | undefined> {
    const { replicas, logger } = this.#dependencies;
    const holds = new RetentionHolds(this.#dependencies);
    const found: Due[] = [];
    for (const topic of replicas.visibleTopics())
      for (const replica of topic.replicas) {
        if (replica?.leader === undefined) continue;
        if (replica.stored.log.size === 0 && !replica.stored.log.hasRemoteRecords) continue;
        const { leader } = replica;
        const expiries = await this.#expiriesOf(topic, replica, housekeeping, holds);
        if (expiries.length > 0) found.push({ topic, leader, expiries });
      }
    for (const [key, warning] of holds.warnings)
      if (this.#warnings.get(key)?.reason !== warning.reason)
        logger.warn('caudal.retention.keep.for does not work as intended', { ...warning });
    this.#warnings = holds.warnings;
    const starts = new Map<StoredPartition, { leader: PartitionLeader; offset: Offset }>();
    const due = found.filter(({ leader }) => !leader.hasEnded);
    const outcome = await this.#announcer.announce(due.flatMap(({ expiries }) => expiries));
    for (const { topic, leader, expiries } of due) {
      const freesDisk = !leader.stored.log.isRemote(expiries.at(-1)!.endOffset - 1);
      const verdict = expiryVerdict(outcome, freesDisk);
      if (verdict === 'keep') continue;
      if (verdict === 'keep-unless-disk-full' && !(await holds.lacksSpace(topic, leader.partition))) continue;
      if (leader.hasEnded) continue;
      if (verdict === 'delete') assert(outcome === 'stored', 'no record expires without an announcement');
      else this.#announcer.announceLater(expiries);
      starts.set(leader.stored, { leader, offset: expiries.at(-1)!.endOffset as Offset });
    }
    return (stored) => {
      const start = starts.get(stored);
      return start === undefined || start.leader.hasEnded ? undefined : start.offset;
    };
  }

  /** Undefined while the objects are unknown. */
  #withObjects({ stored: { log }, leader }: Replica, local: RetentionFacts): WholeLog | undefined {
    if (!log.hasRemoteRecords) return { ...local, abandonedCount: 0 };
    const remote = leader && this.#dependencies.replicas.tiering?.retentionOf(leader, local);
    if (remote === undefined) return undefined;
    const onDisk = local.sealed.filter(({ nextBaseOffset }) => nextBaseOffset > log.localStartOffset);
    const abandonedCount = remote.segments.filter(
      ({ nextBaseOffset }) => nextBaseOffset <= remote.abandonedBelow,
    ).length;
    // Records that are only in the bucket are committed, even if the high watermark of this leader is still below them.
    const highWatermark = Math.max(local.highWatermark, log.localStartOffset);
    return { ...local, highWatermark, sealed: [...remote.segments, ...onDisk], abandonedCount };
  }

  /** A tiered partition frees its disk by uploads, and its objects may be the last copy of the restored records. */
  async #overridesPause(
    topic: HostedTopic,
    { stored, partition }: Replica,
    holds: RetentionHolds,
  ): Promise<boolean> {
    if (stored.log.hasRemoteRecords || !(await holds.lacksSpace(topic, partition))) return false;
    this.#dependencies.logger.warn(
      'retention is paused, but deletes expired records, because a disk is nearly full',
      {
        topic: topic.name,
        partition,
      },
    );
    return true;
  }

  async #expiriesOf(
    topic: HostedTopic,
    replica: Replica,
    housekeeping: Housekeeping,
    holds: RetentionHolds,
  ): Promise<Expiry[]> {
    const { clock, metadata, readPath } = this.#dependencies;
    if (isOwnedByRegistry(metadata.image(), topic.name)) return [];
    const { stored, highWatermark, partition } = replica;
    // A hold depends on whether the deletion frees the disk. Without objects it always does. With objects, `due` must be known first.
    const heldFromIfAllLocal = stored.log.hasRemoteRecords
      ? undefined
      : await holds.heldFrom(topic, partition);
    const local = await housekeeping.retentionFacts(stored, highWatermark);
    const facts = local && this.#withObjects(replica, local);
    if (facts === undefined) return [];
    const now = expiryTime(clock);
    const expired = (config: RetentionFacts['config']): number =>
      Math.max(facts.abandonedCount, expiredSegments({ ...facts, config }, now));
    // This many segments have passed the limits of a hold too, so they go even if a named group has not read them.
    const beyondHoldCount = expired({ ...facts.config, ...holdLimits(topic.config) });
    const expiries: Expiry[] = [];
    const dueCount = isWritable(topic.image, partition) ? expired(facts.config) : facts.abandonedCount;
    const keptFrom = topic.config.caudalRetentionPaused
      ? expired({ ...facts.config, retentionMs: -1 })
      : dueCount;
    const isPaused = keptFrom < dueCount && !(await this.#overridesPause(topic, replica, holds));
    const due = facts.sealed.slice(0, isPaused ? keptFrom : dueCount);
    const freesDisk = (due.at(-1)?.nextBaseOffset ?? 0) > stored.log.localStartOffset;
    const heldFrom = heldFromIfAllLocal ?? (await holds.heldFrom(topic, partition, freesDisk));
    for (const [index, segment] of due.entries()) {
      const { nextBaseOffset: endOffset, firstTimestamp = -1, maxTimestamp = -1 } = segment;
      const startOffset = Math.max(segment.baseOffset, facts.logStartOffset);
      if (startOffset >= endOffset) continue;
      // The end without the offset gap and the transaction markers that follow the last record. A group need not read those.
      const { end } = withoutOuterGaps(topic.image.partitions[partition]?.gaps, startOffset, endOffset);
      const dataEndOffset =
        segment.dataEndOffset === undefined
          ? await readDataEnd(readPath, stored.log, Math.max(startOffset, end - markersMax), end)
          : Math.max(startOffset, segment.dataEndOffset);
      if (index >= beyondHoldCount && heldFrom < dataEndOffset) break;
      assert(
        index < facts.abandonedCount || endOffset <= facts.highWatermark,
        'only committed records expire',
      );
      const lastTimestamp = Math.ceil(maxTimestamp);
      expiries.push({
        topicId: topic.id,
        partition,
        startOffset,
        dataEndOffset,
        endOffset,
        firstTimestamp,
        lastTimestamp,
      });
    }
    assert(
      expiries.slice(beyondHoldCount).every(({ dataEndOffset }) => dataEndOffset <= heldFrom),
      'within the limits of a hold, no unread record expires',
    );
    return expiries;
  }
}
