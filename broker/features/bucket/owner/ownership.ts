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
// An administrator can let the cluster *adopt* a bucket that lacks its earlier points. That ends `wrong-bucket`. The same command
// takes the bucket back from another cluster (`../../backups/points/give-back.ts`).

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import { restoreStateOf, type RestoreState } from '../../../core/metadata/feature-records/restore-state.ts';
import type { ListedPoint } from '../rules/point-key.ts';
import { type ListedTerm, listingPeriods, type SortedTerms, sortTerms, lastHeld } from '../rules/term.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { PointStore } from '../points/point-store.ts';
import {
  type OwnerProblem,
  type OwnerVerdict,
  rivalMessage,
  lastWrittenPointId,
  firstUnknownPointId,
  ownerProblemOf,
  isVerdictOutdated,
} from '../rules/point-owner.ts';

export interface OwnershipOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly store: PointStore;
  /** The unit of the times in `broker/features/bucket/rules/term.ts`. */
  readonly periodMs: number;
  /** False while this node may belong to a copy of the cluster that owns the bucket. */
  readonly isProven: () => boolean;
}

export class Ownership {
  readonly #options: OwnershipOptions;
  #verdict: OwnerVerdict = { kind: 'unlisted' };
  /** Set while the metadata names a rival. */
  #rivalProblem: BucketProblem | undefined;
  #listedTerms: readonly ListedTerm[] = [];
  #terms: SortedTerms = { all: [], open: [], ofRivals: [] };
  #askedAt = -Infinity;
  #asking: Promise<void> | undefined;

  constructor(options: OwnershipOptions) {
    this.#options = options;
  }

  get periodMs(): number {
    return this.#options.periodMs;
  }

  /** True if the restore points of the last listing are those of this cluster. False before the first one. */
  get ownsPoints(): boolean {
    return this.#verdict.kind === 'owner';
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
    return lastHeld(this.#terms.ofRivals);
  }

  /** Only the active controller can tell a rival from a lag. So all nodes report the rival that it has noted in the metadata. */
  onMetadata(): void {
    const state = this.#state;
    this.#terms = sortTerms(this.#listedTerms, state);
    const found = { reason: 'superseded', message: rivalMessage(state.rival) } as const;
    this.#rivalProblem = this.#next(this.#rivalProblem, state.rival === '' ? undefined : found);
  }

  /**
   * Set if a listing has shown that this cluster does not own the objects. The broker then neither uploads nor deletes
   * objects, and drops no segment.
   */
  get problem(): BucketProblem | undefined {
    return this.#pointsProblem ?? this.#rivalProblem;
  }

  /** Checks again, unless the last result is recent. Rejects with ObjectStoreError. */
  async refresh(periodsMax: number = listingPeriods): Promise<void> {
    const isRecent = this.#options.ports.clock.monotonic() - this.#askedAt < periodsMax * this.periodMs;
    if (isRecent && !isVerdictOutdated(this.#verdict, this.#state)) return;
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
    const lastId = lastWrittenPointId(this.#state);
    const { points, terms } = await store.listWithTerms(lastId ?? firstUnknownPointId(this.#state));
    this.#listedTerms = terms;
    this.onMetadata();
    this.#answer(points, lastId);
    this.#askedAt = beganAt;
  }

  get #state(): RestoreState {
    return restoreStateOf(this.#options.metadata.image());
  }

  /** Updates `problem` from a listing of the points that the caller has made. The active controller uses it. */
  judge(points: readonly ListedPoint[]): void {
    this.#answer(points, lastWrittenPointId(this.#state));
  }

  /** A broker whose metadata lags may wrongly find a problem. So a problem is not final: a later listing can end it. */
  #answer(points: readonly ListedPoint[], lastId: string | undefined): void {
    const unknownId = firstUnknownPointId(this.#state);
    const problem = this.#next(this.#pointsProblem, ownerProblemOf(points.at(-1), lastId, unknownId));
    this.#verdict = problem === undefined ? { kind: 'owner' } : { kind: 'not-owner', problem, unknownId };
  }

  get #pointsProblem(): BucketProblem | undefined {
    return this.#verdict.kind === 'not-owner' ? this.#verdict.problem : undefined;
  }

  /** Returns the problem that holds now, and logs a change. A problem with the same reason keeps its text and its time. */
  #next(before: BucketProblem | undefined, found: OwnerProblem | undefined): BucketProblem | undefined {
    const { ports } = this.#options;
    if (found?.reason === before?.reason) return before;
    if (found === undefined) ports.logger.info('this cluster owns its objects again', {});
    else ports.logger.error('this cluster no longer owns its objects', { reason: found.message });
    return found && { ...found, since: ports.clock.wall() };
  }
}
