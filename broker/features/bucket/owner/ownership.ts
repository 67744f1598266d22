// Finds out if this cluster still owns the objects in its bucket.
//
// For example, the metadata knows the restore points up to 7. If the bucket has point 8, another cluster has
// written it, or these disks are an old snapshot: the problem is `superseded`. If the newest point is 6, the
// problem is `wrong-bucket`: objects that were uploaded there would be lost when the URL is corrected.
// `--adopt-bucket` accepts such a bucket, or takes one back (`../../backups/points/give-back.ts`).
//
// The check runs before a put or a delete, unless its last result is recent. The active controller also
// repeats it while the cluster is idle (`../../backups/points/restore-points.ts`).
//
// See `docs/internals/object-storage.md#the-owner-of-a-bucket`.

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import { restoreStateOf, type RestoreState } from '../../../core/metadata/feature-records/restore-state.ts';
import { type BucketAccess, bucketAccess } from '../rules/bucket-access.ts';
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
  #listedAt = -Infinity;
  #listing: Promise<void> | undefined;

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

  get #access(): BucketAccess {
    return bucketAccess({
      ownsPoints: this.ownsPoints,
      isRivalStored: this.#rivalProblem !== undefined,
      rivalTerms: this.#terms.ofRivals,
      isProven: this.#options.isProven(),
    });
  }

  /** True if no other cluster is known to own the objects. Reads may then trust them. */
  get isConfirmed(): boolean {
    return this.#access !== 'none';
  }

  /** True if it is also proven that no copy or original of this cluster changes the objects. */
  get mayChange(): boolean {
    return this.#access === 'write';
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
    this.#rivalProblem = this.#nextProblem(this.#rivalProblem, state.rival === '' ? undefined : found);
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
    const isRecent = this.#options.ports.clock.monotonic() - this.#listedAt < periodsMax * this.periodMs;
    if (isRecent && !isVerdictOutdated(this.#verdict, this.#state)) return;
    await (this.#listing ??= this.#list().finally(() => (this.#listing = undefined)));
  }

  /** Checks with a listing that begins after this call. Rejects with ObjectStoreError. */
  async listAgain(): Promise<void> {
    await this.#listing;
    await this.refresh(0);
  }

  async #list(): Promise<void> {
    const { ports, store } = this.#options;
    const beganAt = ports.clock.monotonic();
    // The id is read before the listing, because a point that is written during the listing may be missing in it.
    const lastId = lastWrittenPointId(this.#state);
    const { points, terms } = await store.listWithTerms(lastId ?? firstUnknownPointId(this.#state));
    this.#listedTerms = terms;
    this.onMetadata();
    this.#updateVerdict(points, lastId);
    this.#listedAt = beganAt;
  }

  get #state(): RestoreState {
    return restoreStateOf(this.#options.metadata.image());
  }

  /** Updates `problem` from a listing of the points that the caller has made. The active controller uses it. */
  judge(points: readonly ListedPoint[]): void {
    this.#updateVerdict(points, lastWrittenPointId(this.#state));
  }

  /** A broker whose metadata lags may wrongly find a problem. So a problem is not final: a later listing can end it. */
  #updateVerdict(points: readonly ListedPoint[], lastId: string | undefined): void {
    const unknownId = firstUnknownPointId(this.#state);
    const problem = this.#nextProblem(this.#pointsProblem, ownerProblemOf(points.at(-1), lastId, unknownId));
    this.#verdict = problem === undefined ? { kind: 'owner' } : { kind: 'not-owner', problem, unknownId };
  }

  get #pointsProblem(): BucketProblem | undefined {
    return this.#verdict.kind === 'not-owner' ? this.#verdict.problem : undefined;
  }

  /** Returns the problem that holds now, and logs a change. A problem with the same reason keeps its text and its time. */
  #nextProblem(
    before: BucketProblem | undefined,
    found: OwnerProblem | undefined,
  ): BucketProblem | undefined {
    const { ports } = this.#options;
    if (found?.reason === before?.reason) return before;
    if (found === undefined) ports.logger.info('this cluster owns its objects again', {});
    else ports.logger.error('this cluster no longer owns its objects', { reason: found.message });
    return found && { ...found, since: ports.clock.wall() };
  }
}
