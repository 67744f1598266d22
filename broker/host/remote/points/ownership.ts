// Finds out if this cluster still owns its objects. It does not if the bucket has a restore point that its metadata does not know. Then
// another cluster was restored from it, or its own disks are older than the bucket, as after a restore from volume snapshots.
// Nor does it if the bucket lacks its last point. Then the URL is probably wrong, and objects there would be lost with its correction.
//
// Each put and delete waits for a recent answer. So an idle broker makes no request, and a restored snapshot changes no object.

import type { BucketProblem } from '../../../../common/admin-api/bucket-status.ts';
import { restoreStateOf } from '../../../core/metadata/restore-state.ts';
import { type ListedPoint, pointId } from '../../../core/remote/point-key.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../metadata/metadata-view.ts';
import type { PointStore } from './point-store.ts';

export interface OwnershipOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly store: PointStore;
  readonly onAnswer: (problem: BucketProblem | undefined) => void;
}

const answerMsMax = 30_000;

export class Ownership {
  problem: BucketProblem | undefined;
  readonly #options: OwnershipOptions;
  #askedAt = -Infinity;
  #asking: Promise<void> | undefined;

  constructor(options: OwnershipOptions) {
    this.#options = options;
  }

  /** Resolves when `problem` is recent. Rejects with ObjectStoreError. */
  async refresh(): Promise<void> {
    const isRecent = this.#options.ports.clock.monotonic() - this.#askedAt < answerMsMax;
    const isAdopted = this.problem?.reason === 'wrong-bucket' && this.#lastId === undefined;
    if (isRecent && !isAdopted) return;
    await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
  }

  async #ask(): Promise<void> {
    const { ports, store } = this.#options;
    const beganAt = ports.clock.monotonic();
    // A point that is written during the listing may be missing in it.
    const lastId = this.#lastId;
    this.#answer(this.#problemOf(await store.list(lastId ?? this.#firstUnknownId), lastId));
    this.#askedAt = beganAt;
  }

  /** The newest point that the metadata knows as written. The bucket keeps it until it has a later one. */
  get #lastId(): string | undefined {
    const { owner, number } = restoreStateOf(this.#options.metadata.image());
    return number === 0 ? undefined : pointId(owner, number);
  }

  get #firstUnknownId(): string {
    const { owner, begun } = restoreStateOf(this.#options.metadata.image());
    return pointId(owner, begun + 1);
  }

  /** For the active controller, which has listed the points itself. */
  judge(points: readonly ListedPoint[]): void {
    this.#answer(this.#problemOf(points, this.#lastId));
  }

  #problemOf(
    points: readonly ListedPoint[],
    lastId: string | undefined,
  ): Omit<BucketProblem, 'since'> | undefined {
    const [newest, unknownId] = [points.at(-1), this.#firstUnknownId];
    const effect = 'So this cluster changes no object.';
    if (lastId !== undefined && (newest?.id ?? '') < lastId)
      return { reason: 'wrong-bucket', message: `The bucket lacks the restore point ${lastId}. ${effect}` };
    if (newest === undefined || newest.id < unknownId) return undefined;
    const isOwn = newest.id.slice(0, -10) === unknownId.slice(0, -10);
    const cause = isOwn
      ? 'The disks are older than the bucket'
      : 'Another cluster was restored from the bucket';
    return { reason: 'superseded', message: `${cause}: the metadata does not know ${newest.key}. ${effect}` };
  }

  /** A broker whose metadata is behind may be wrong for a while. So a later listing can end the problem. */
  #answer(found: Omit<BucketProblem, 'since'> | undefined): void {
    const { ports, onAnswer } = this.#options;
    if (found?.reason !== this.problem?.reason) {
      if (found === undefined) ports.logger.info('this cluster owns its objects again', {});
      else ports.logger.error('this cluster no longer owns its objects', { reason: found.message });
      this.problem = found && { ...found, since: ports.clock.wall() };
    }
    onAnswer(this.problem);
  }
}
