// Tracks the reassignments that replace the replicas of brokers that were absent for too long. If such a broker returns before the new
// replica is in sync, the reassignment is undone: the old replica only has to copy what it has missed. The list is in the memory of the
// active controller. After a change of the controller, these reassignments complete like any other.

import type { BrokerId } from '../../../common/base/brand.ts';
import { isReassigning, sameItems, targetReplicas } from '../metadata/partition-image.ts';
import { storedTopicNamed, type TopicsImage } from '../metadata/topics.ts';
import type { Move } from './balance-requests.ts';

interface Repair extends Move {
  readonly before: readonly BrokerId[];
  /** Brokers that lose their replica because they are away. */
  readonly replaced: readonly BrokerId[];
}

export class Repairs {
  #repairs: readonly Repair[] = [];

  /** Remembers those of the planned moves that replace brokers in `gone`. */
  add(moves: readonly Move[], topics: TopicsImage, gone: ReadonlySet<BrokerId>): void {
    const repairs = moves.map((move) => {
      const before = targetReplicas(storedTopicNamed(topics, move.topic)!.partitions[move.partition]!);
      const replaced = before.filter((id) => gone.has(id) && !move.replicas.includes(id));
      return { ...move, before, replaced };
    });
    this.#repairs = [...this.#repairs, ...repairs.filter(({ replaced }) => replaced.length > 0)];
  }

  /** Returns the moves that undo repairs which are no longer needed, because all replaced brokers are back. */
  takeBack(topics: TopicsImage, isBack: (id: BrokerId) => boolean): Move[] {
    const current = this.#repairs.filter(({ topic, partition, replicas }) => {
      const image = storedTopicNamed(topics, topic)?.partitions[partition];
      return image !== undefined && isReassigning(image) && sameItems(targetReplicas(image), replicas);
    });
    const needless = current.filter(({ replaced }) => replaced.every(isBack));
    this.#repairs = current.filter((repair) => !needless.includes(repair));
    return needless.map(({ topic, partition, before }) => ({ topic, partition, replicas: before }));
  }
}
