// Finds out if this cluster still owns the objects in its bucket. It does not in two cases:
//
// - `superseded`: the bucket has a restore point that the metadata does not know. Another cluster was restored
//   from the bucket, or the disks are older than the bucket, as after a restore from volume snapshots. A later term of
//   a copy or of the original has the same effect (`term-keeper.ts`).
// - `wrong-bucket`: the bucket lacks the last point of this cluster. The URL is probably wrong, and objects
//   that were uploaded there would be lost when the URL is corrected.
//
// The check runs before a put or a delete, unless its last result is recent. So a cluster from old snapshots changes no
// object. The active controller also repeats it while the cluster is idle (`../../backups/points/restore-points.ts`).
//
// - The *owner* names the cluster that may change the bucket. A restored cluster keeps its cluster id, so each restore
//   draws a new owner name, which begins the ids of its restore points.
// - The metadata has two numbers of points: `number` is the last one that was written, and `begun` is the last one that
//   was started. `begun` is committed before its point is written, so this cluster has written no later point.
// An administrator can let the cluster *adopt* a bucket that lacks its earlier points. That ends `wrong-bucket`. The same command
// takes the bucket back from another cluster (`../../backups/points/give-back.ts`).

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import { restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { type ListedPoint, ownerOfPoint, pointId } from '../rules/point-key.ts';
import { type ListedTerm, listingPeriods, type SortedTerms, sortTerms } from '../rules/term.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { PointStore } from '../points/point-store.ts';

export interface OwnershipOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly store: PointStore;
  /** The unit of the times in `broker/features/bucket/rules/term.ts`. */
  readonly periodMs: number;
  /** False while this node may belong to a copy of the cluster that owns the bucket. */
  readonly isProven: () => boolean;
}

const effect = 'So this cluster changes no object.';

const rivalMessage = (key: string): string =>
  `A copy of these data folders, or their original, has the bucket: the metadata does not know ${key}. ${effect} ` +
  'For staging or a drill, start empty folders with that bucket in caudal.remote.clone.url. ' +
  'To replace the other cluster, start them with caudal.remote.restore, which asks for a confirmation while that cluster is alive. ' +
  'Empty folders lack the records that only this cluster has. The runbook has the steps that keep these folders.';

export class Ownership {
  readonly #options: OwnershipOptions;
  #isKnown = false;
  /** The result for the restore points. */
  #problem: BucketProblem | undefined;
  #rivalProblem: BucketProblem | undefined;
  #listedTerms: readonly ListedTerm[] = [];
  #terms: SortedTerms = { all: [], open: [], ofRivals: [] };
  #askedAt = -Infinity;
  /** `#firstUnknownId` at the last result. */
  #judgedId = '';
  #asking: Promise<void> | undefined;

  constructor(options: OwnershipOptions) {
    this.#options = options;
  }

  get periodMs(): number {
    return this.#options.periodMs;
  }

  /** True if the restore points of the last listing are those of this cluster. False before the first one. */
  get ownsPoints(): boolean {
    return this.#isKnown && this.#problem === undefined;
  }

  /** True if no other cluster is known to own the objects. Reads may then trust them. */
  get isConfirmed(): boolean {
    return this.ownsPoints && this.#rivalProblem === undefined && this.rival === undefined;
  }

  /** True if it is also proven that no copy or original of this cluster changes the objects. */
  get mayChange(): boolean {
    return this.isConfirmed && this.#terms.ofRivals.length === 0 && this.#options.isProven();
  }

  /** The terms of the last listing. */
  get terms(): SortedTerms {
    return this.#terms;
  }

  /** A term that another cluster holds. If the metadata of this node lags, it may be one of its own cluster. */
  get rival(): ListedTerm | undefined {
    return this.#terms.ofRivals.findLast(({ step }) => step === 'holds');
  }

  /** Only the active controller can tell a rival from a lag. So all nodes report the rival that it has noted in the metadata. */
  onMetadata(): void {
    const state = restoreStateOf(this.#options.metadata.image());
    this.#terms = sortTerms(this.#listedTerms, state);
    const found = { reason: 'superseded', message: rivalMessage(state.rival) } as const;
    this.#rivalProblem = this.#next(this.#rivalProblem, state.rival === '' ? undefined : found);
  }

  /**
   * Set if a listing has shown that this cluster does not own the objects. The broker then neither uploads nor deletes
   * objects, and drops no segment.
   */
  get problem(): BucketProblem | undefined {
    return this.#problem ?? this.#rivalProblem;
  }

  /** Checks again, unless the last result is recent. Rejects with ObjectStoreError. */
  async refresh(periodsMax: number = listingPeriods): Promise<void> {
    const isRecent = this.#options.ports.clock.monotonic() - this.#askedAt < periodsMax * this.periodMs;
    // When an administrator adopts the bucket, the metadata forgets its last point. That outdates the result at once.
    const isAdopted = this.#problem?.reason === 'wrong-bucket' && this.#lastId === undefined;
    // The cluster has taken its bucket back, or the metadata of this broker has caught up with a point.
    const knowsMore = this.#problem !== undefined && this.#firstUnknownId !== this.#judgedId;
    if (isRecent && !isAdopted && !knowsMore) return;
    await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
  }

  /** Checks with a listing that begins after this call. Rejects with ObjectStoreError. */
  async listAgain(): Promise<void> {
    await this.#asking;
    await this.refresh(0);
  }

  async #ask(): Promise<void> {
    const { ports, store } = this.#options;
    const beganAt = ports.clock.monotonic();
    // The id is read before the listing, because a point that is written during the listing may be missing in it.
    const lastId = this.#lastId;
    const { points, terms } = await store.listWithTerms(lastId ?? this.#firstUnknownId);
    this.#listedTerms = terms;
    this.onMetadata();
    this.#answer(this.#problemOf(points, lastId));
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
    if (lastId !== undefined && (newest?.id ?? '') < lastId)
      return { reason: 'wrong-bucket', message: `The bucket lacks the restore point ${lastId}. ${effect}` };
    if (newest === undefined || newest.id < unknownId) return undefined;
    const isOwn = ownerOfPoint(newest) === ownerOfPoint({ id: unknownId });
    const cause = isOwn
      ? 'The disks are older than the bucket, or are a copy of those of its owner'
      : 'Another cluster was restored from the bucket';
    const advice = isOwn
      ? ' For staging or a drill, start empty folders with that bucket in caudal.remote.clone.url. The runbook has the other steps.'
      : ' If this cluster is the right one, `caudal restore point --adopt-bucket` takes the bucket back.';
    return {
      reason: 'superseded',
      message: `${cause}: the metadata does not know ${newest.key}. ${effect}${advice}`,
    };
  }

  /** A broker whose metadata lags may wrongly find a problem. So a problem is not final: a later listing can end it. */
  #answer(found: Omit<BucketProblem, 'since'> | undefined): void {
    this.#problem = this.#next(this.#problem, found);
    this.#isKnown = true;
    this.#judgedId = this.#firstUnknownId;
  }

  /** Logs a change of a problem. */
  #next(
    before: BucketProblem | undefined,
    found: Omit<BucketProblem, 'since'> | undefined,
  ): BucketProblem | undefined {
    const { ports } = this.#options;
    if (found?.reason === before?.reason) return before;
    if (found === undefined) ports.logger.info('this cluster owns its objects again', {});
    else ports.logger.error('this cluster no longer owns its objects', { reason: found.message });
    return found && { ...found, since: ports.clock.wall() };
  }
}
