// A controller of Apache Kafka or of release 0.2.0 notes no losses. Its unclean election shows in the metadata only until the leader has
// recovered. So a coordinator remembers the ones that it has seen, for as long as its groups need to follow them.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import { type PossibleLoss, withUnnotedLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { doubtMs } from '../../../core/group/losses/history-mark.ts';
import { lastLossEpoch, type PartitionImage } from '../../../core/metadata/partition-image.ts';
import type { TopicDelta } from '../../../core/metadata/topics-delta.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';

export class UnnotedElections {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** The times are monotonic, so that a jump of the wall clock ends no loss early. */
  readonly #byTopic = new Map<TopicId, Map<number, PossibleLoss>>();

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Returns true if the change has such an election. */
  notice({ before, after, changedPartitions }: TopicDelta): boolean {
    let hasElection = false;
    for (const index of changedPartitions) {
      const old = before?.partitions[index];
      const present = after.partitions[index]!;
      if (old?.leaderRecoveryState !== 0 || present.leaderRecoveryState !== 1) continue;
      if (lastLossEpoch(present) > old.leaderEpoch) continue;
      const loss = { leaderEpoch: present.leaderEpoch, atMs: this.#clock.monotonic(), offset: -1 };
      this.#byTopic.set(
        after.id,
        (this.#byTopic.get(after.id) ?? new Map<number, PossibleLoss>()).set(index, loss),
      );
      hasElection = true;
    }
    return hasElection;
  }

  /** Returns the partitions with these losses. Other coordinators may not know them, and write offsets without their mark. So they expire. */
  partitionsOf({ id, partitions }: TopicImage): readonly PartitionImage[] {
    const seen = this.#byTopic.get(id);
    if (seen === undefined) return partitions;
    for (const [index, { atMs }] of seen) if (atMs + doubtMs < this.#clock.monotonic()) seen.delete(index);
    if (seen.size === 0) this.#byTopic.delete(id);
    return partitions.map((one, index) =>
      seen.has(index) ? { ...one, losses: withUnnotedLoss(one.losses, seen.get(index)!) } : one,
    );
  }
}
