// Finds out if this cluster still owns the objects in its bucket. It does not in two cases:
//
// - `superseded`: the bucket has a restore point that the metadata does not know. Another cluster was restored
//   from the bucket, or the disks are older than the bucket, as after a restore from volume snapshots.
// - `wrong-bucket`: the bucket lacks the last point of this cluster. The URL is probably wrong, and objects
//   that were uploaded there would be lost when the URL is corrected.
//
// The check runs before a put or a delete, unless its last result is recent. So a cluster from old snapshots changes no
// object. The active controller also repeats it while the cluster is idle (`restore-points.ts`).
//
// - The *owner* names the cluster that may change the bucket. A restored cluster keeps its cluster id, so each restore
//   draws a new owner name, which begins the ids of its restore points.
// - The metadata has two numbers of points: `number` is the last one that was written, and `begun` is the last one that
//   was started. `begun` is committed before its point is written, so this cluster has written no later point.
// An administrator can let the cluster *adopt* a bucket that lacks its earlier points. That ends `wrong-bucket`. The same command
// takes the bucket back from another cluster (`give-back.ts`).

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import { restoreStateOf } from '../../../core/metadata/restore-state.ts';
import { type ListedPoint, ownerOfPoint, pointId } from '../../../core/remote/point-key.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../metadata/metadata-view.ts';
import type { PointStore } from './point-store.ts';

export interface OwnershipOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly store: PointStore;
}

/** The result of a check is used for at most this time. */
const answerMsMax = 30_000;

export class Ownership {
  readonly #options: OwnershipOptions;
  #isKnown = false;
  #problem: BucketProblem | undefined;
  #askedAt = -Infinity;
  /** `#firstUnknownId` at the last result. */
  #judgedId = '';
  #asking: Promise<void> | undefined;

  constructor(options: OwnershipOptions) {
    this.#options = options;
  }

  /** True if the last listing of the restore points has shown that this cluster owns the objects. False before the first one. */
  get isConfirmed(): boolean {
    return this.#isKnown && this.#problem === undefined;
  }

  /**
   * Set if a listing has shown that this cluster does not own the objects. The broker then neither uploads nor deletes
   * objects, and drops no segment.
   */
  get problem(): BucketProblem | undefined {
    return this.#problem;
  }

  /** Checks again, unless the last result is recent. Rejects with ObjectStoreError. */
  async refresh(ageMsMax: number = answerMsMax): Promise<void> {
    const isRecent = this.#options.ports.clock.monotonic() - this.#askedAt < ageMsMax;
    // When an administrator adopts the bucket, the metadata forgets its last point. That outdates the result at once.
    const isAdopted = this.#problem?.reason === 'wrong-bucket' && this.#lastId === undefined;
    // The cluster has taken its bucket back, or the metadata of this broker has caught up with a point.
    const knowsMore = this.#problem !== undefined && this.#firstUnknownId !== this.#judgedId;
    if (isRecent && !isAdopted && !knowsMore) return;
    await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
  }

  async #ask(): Promise<void> {
    const { ports, store } = this.#options;
    const beganAt = ports.clock.monotonic();
    // The id is read before the listing, because a point that is written during the listing may be missing in it.
    const lastId = this.#lastId;
    this.#answer(this.#problemOf(await store.list(lastId ?? this.#firstUnknownId), lastId));
    this.#askedAt = beganAt;
  }

  /**
   * The id of the newest point that the metadata knows as written. The bucket keeps that point until it has a later
   * one.
   */
  get #lastId(): string | undefined {
    const { owner, number } = restoreStateOf(this.#options.metadata.image());
    return number === 0 ? undefined : pointId(owner, number);
  }

  /** The lowest id of a point that this cluster has not begun. */
  get #firstUnknownId(): string {
    const { owner, begun } = restoreStateOf(this.#options.metadata.image());
    return pointId(owner, begun + 1);
  }

  /** Updates `problem` from a listing of the points that the caller has made. The active controller uses it. */
  judge(points: readonly ListedPoint[]): void {
    this.#answer(this.#problemOf(points, this.#lastId));
  }

  #problemOf(
    points: readonly ListedPoint[],
    lastId: string | undefined,
  ): Omit<BucketProblem, 'since'> | undefined {
    const newest = points.at(-1);
    const unknownId = this.#firstUnknownId;
    const effect = 'So this cluster changes no object.';
    if (lastId !== undefined && (newest?.id ?? '') < lastId)
      return { reason: 'wrong-bucket', message: `The bucket lacks the restore point ${lastId}. ${effect}` };
    if (newest === undefined || newest.id < unknownId) return undefined;
    const isOwn = ownerOfPoint(newest) === ownerOfPoint({ id: unknownId });
    const cause = isOwn
      ? 'The disks are older than the bucket, or a copy of them runs too'
      : 'Another cluster was restored from the bucket';
    const advice = isOwn
      ? ' Stop such a copy at once, because it destroys records in the bucket.'
      : ' If this cluster is the right one, `caudal restore point --adopt-bucket` takes the bucket back.';
    return {
      reason: 'superseded',
      message: `${cause}: the metadata does not know ${newest.key}. ${effect}${advice}`,
    };
  }

  /** A broker whose metadata lags may wrongly find a problem. So a problem is not final: a later listing can end it. */
  #answer(found: Omit<BucketProblem, 'since'> | undefined): void {
    const { ports } = this.#options;
    if (found?.reason !== this.#problem?.reason) {
      if (found === undefined) ports.logger.info('this cluster owns its objects again', {});
      else ports.logger.error('this cluster no longer owns its objects', { reason: found.message });
      this.#problem = found && { ...found, since: ports.clock.wall() };
    }
    this.#isKnown = true;
    this.#judgedId = this.#firstUnknownId;
  }
}
