// Decides if a follower skips the records that are in the bucket. It then empties its log, and continues at the end of the objects. The
// leader sends the leader epochs and the producers of that offset, so the follower needs no request to the bucket.
//
// This skip is called a *resumption*. Only a follower that fetches below the high watermark and is outside of the ISR
// gets here (`TieredStorage.resumptionFor`). It lacks committed records, so it is not eligible as a leader either.

import type { BrokerId, Offset } from '../../../../common/base/brand.ts';
import type { FetchRequestPartition } from '../../../../common/protocol/generated/fetch.ts';
import { producersBefore } from '../../../core/partition/earlier-producers.ts';
import { resumptionTags, uploadedTags } from '../../../core/partition/fetch-tags.ts';
import { bucketLimits } from '../../../limits.ts';
import { encodeProducerSnapshot } from '../../../log/files/producer-snapshot.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { Resumption } from '../../../host/replication/tiering.ts';
import type { LeaderObjectManager } from './leader-object-manager.ts';

/** The longest time that an empty follower waits for the upload of the newest records. */
const waitMsMax = 5_000;
/** If at most this many bytes wait for their upload, a follower copies them sooner than they could be uploaded. */
const copiedBytesMax = 1 << 20;
/** Limits the producer snapshots of all partitions in one turn of the event loop, so that a Fetch response stays small. */
const turnBytesMax = 8 << 20;

export class FollowerResumptions {
  readonly #ports: Pick<BrokerPorts, 'clock' | 'timers' | 'crc32c'>;
  readonly #mayUpload: () => boolean;
  /**
   * The waits of empty followers. Each one waits until the uploads reach the offset `end`, or until the time `until`.
   */
  readonly #waits = new WeakMap<
    LeaderObjectManager,
    Map<BrokerId, { readonly end: number; readonly until: number }>
  >();
  #turnBytes = 0;

  constructor(ports: Pick<BrokerPorts, 'clock' | 'timers' | 'crc32c'>, mayUpload: () => boolean) {
    this.#ports = ports;
    this.#mayUpload = mayUpload;
  }

  /**
   * Returns `copy` if the follower fetches its records as usual, and `resume` if it skips those in the bucket. With
   * `ask-again` it gets nothing now, and repeats its fetch. `manager.ownUploaded` are the offsets in verified objects, and
   * `log.isRemote` is true for an offset that has left the leader's disk.
   */
  decide(manager: LeaderObjectManager, id: BrokerId, position: FetchRequestPartition): Resumption {
    const { log } = manager.place.leader.stored;
    const { fetchOffset } = position;
    const isEmpty = fetchOffset === position.logStartOffset;
    if (!isEmpty) this.#waits.get(manager)?.delete(id);
    else if (this.#mustWait(manager, id)) return { kind: 'ask-again' };
    // Without a listing of its own objects, the leader cannot confirm that the bucket has any record.
    const { from, end } = manager.ownUploaded ?? { from: log.localStartOffset, end: log.localStartOffset };
    if (fetchOffset >= end) return { kind: 'copy' };
    // If the objects have a gap, the follower may have the last copy of those records. It then keeps its log if it can.
    const mayLose = from > log.logStartOffset;
    const isFarBehind = !mayLose && bytesBetween(log, fetchOffset, end) > bucketLimits.objectBytesMax;
    return isEmpty || isFarBehind || log.isRemote(fetchOffset)
      ? this.#resumeAt(manager, id, end as Offset, from)
      : { kind: 'copy' };
  }

  /**
   * For a topic that no longer uploads, and whose objects cannot be read. The follower still copies all records that the leader has
   * on its disk. It keeps its own, which may be the last copy.
   */
  skipRemote(manager: LeaderObjectManager, id: BrokerId, { fetchOffset }: FetchRequestPartition): Resumption {
    const { log } = manager.place.leader.stored;
    const start = log.localStartOffset;
    return log.isRemote(fetchOffset) ? this.#resumeAt(manager, id, start, start) : { kind: 'copy' };
  }

  /**
   * True if an empty follower should wait for the pending uploads, so that it has less to copy. This also hurries them.
   */
  #mustWait(manager: LeaderObjectManager, id: BrokerId): boolean {
    if (manager.pendingBytes <= copiedBytesMax || !this.#mayUpload()) return false;
    const now = this.#ports.clock.monotonic();
    const waits = this.#waits.get(manager) ?? new Map();
    const wait = waits.get(id) ?? { end: manager.place.leader.lastStableOffset, until: now + waitMsMax };
    waits.set(id, wait);
    this.#waits.set(manager, waits);
    manager.hurry(wait.end);
    return now < wait.until && (manager.uploaded?.end ?? 0) < wait.end;
  }

  /** The follower keeps its records below `uploadedFrom`, because objects may not have them. */
  #resumeAt(manager: LeaderObjectManager, id: BrokerId, offset: Offset, uploadedFrom: number): Resumption {
    if (this.#turnBytes > turnBytesMax) return { kind: 'ask-again' };
    const { timers, crc32c } = this.#ports;
    const { epochs, producers } = manager.place.leader.stored.log;
    const snapshot = encodeProducerSnapshot(producersBefore(producers.entries(), offset), crc32c);
    if (this.#turnBytes === 0) timers.atEndOfTurn(() => (this.#turnBytes = 0));
    this.#turnBytes += snapshot.length;
    this.#waits.get(manager)?.delete(id);
    const tags = resumptionTags({
      offset,
      epochs: epochs.starts.filter(({ startOffset }) => startOffset < offset),
      snapshot,
    });
    return { kind: 'resume', tags: [...uploadedTags({ from: uploadedFrom, end: offset }), ...tags] };
  }
}
