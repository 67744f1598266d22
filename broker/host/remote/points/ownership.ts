// Finds out if this cluster still owns its objects. It does not if the bucket has a restore point that its metadata does not know. Then
// another cluster was restored from it, or its own disks are older than the bucket, as after a restore from volume snapshots.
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
    if (this.#options.ports.clock.monotonic() - this.#askedAt < answerMsMax) return;
    await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
  }

  async #ask(): Promise<void> {
    const { ports, store } = this.#options;
    const beganAt = ports.clock.monotonic();
    this.judge(await store.list(this.#firstUnknownId));
    this.#askedAt = beganAt;
  }

  get #firstUnknownId(): string {
    const { owner, begun } = restoreStateOf(this.#options.metadata.image());
    return pointId(owner, begun + 1);
  }

  /** A broker whose metadata is behind may be wrong for a while. So a later listing can end the problem. */
  judge(points: readonly ListedPoint[]): void {
    const { ports, onAnswer } = this.#options;
    const [newest, unknownId] = [points.at(-1), this.#firstUnknownId];
    const isSuperseded = newest !== undefined && newest.id >= unknownId;
    if (isSuperseded && this.problem === undefined) {
      const isOwn = newest.id.slice(0, -10) === unknownId.slice(0, -10);
      const cause = isOwn
        ? 'The disks are older than the bucket'
        : 'Another cluster was restored from the bucket';
      const message = `${cause}: the metadata does not know ${newest.key}. So this cluster changes no object.`;
      ports.logger.error('this cluster no longer owns its objects', { reason: message });
      this.problem = { reason: 'superseded', message, since: ports.clock.wall() };
    } else if (!isSuperseded && this.problem !== undefined) {
      ports.logger.info('this cluster owns its objects again', {});
      this.problem = undefined;
    }
    onAnswer(this.problem);
  }
}
