// Measures for how long this broker has known each possible loss. The time in the metadata is from the controller's clock, which may be wrong
// by any amount. An age here is never too high: after a start of the broker, all losses count as new.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import { lossesMax } from '../../../../common/protocol/history/possible-losses.ts';

/** A partition may also have losses that its controller has not noted. */
const epochsMax = 2 * lossesMax;

export class LossAges {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** By topic, partition and leader epoch. */
  readonly #knownSinceMs = new Map<TopicId, Map<number, number>[]>();

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Returns the age of the loss in milliseconds. It counts from the first call for that loss. */
  observe(topicId: TopicId, partition: number, leaderEpoch: number): number {
    const now = this.#clock.monotonic();
    const partitions = this.#knownSinceMs.get(topicId) ?? [];
    const epochs = (partitions[partition] ??= new Map<number, number>());
    const sinceMs = epochs.get(leaderEpoch);
    if (sinceMs !== undefined) return now - sinceMs;
    if (epochs.size >= epochsMax) epochs.delete(epochs.keys().next().value!);
    epochs.set(leaderEpoch, now);
    this.#knownSinceMs.set(topicId, partitions);
    return 0;
  }

  forget(topicId: TopicId): void {
    this.#knownSinceMs.delete(topicId);
  }
}
