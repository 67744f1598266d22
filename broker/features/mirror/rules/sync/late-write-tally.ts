// Counts by how many offsets promoted topics have grown in their source cluster, and reports that as `source-still-written`.
// A topic that has grown there because a failback copies it back is no problem.

import type { TopicImage } from '../../../../core/metadata/topics.ts';
import type { SyncProblem } from './source-topic.ts';

/** The offset after the last record that was copied. A partition that the source has got since the promotion has none. */
const copiedEnd = ({ mirror }: TopicImage, index: number): number =>
  mirror?.partitions[index]?.resetOffset ?? 0;

export const lateOffsetsOf = (topic: TopicImage, index: number, sourceEnd: number): number =>
  Math.max(0, sourceEnd - copiedEnd(topic, index));

export class LateWriteTally {
  /** By topic and partition, the offsets after the copied ones. They stay known while the source cluster does not answer. */
  readonly #offsets = new Map<string, Map<number, number>>();
  /** The topics that the source cluster has copied back. Its retention can remove the marker that shows this. */
  readonly #copiedBack = new Set<string>();

  isCopiedBack(topic: string): boolean {
    return this.#copiedBack.has(topic);
  }

  onCopiedBack(topic: string): void {
    this.#copiedBack.add(topic);
  }

  onCounted(topic: string, index: number, count: number): void {
    this.#offsets.set(topic, (this.#offsets.get(topic) ?? new Map<number, number>()).set(index, count));
  }

  /** Also forgets the topics that are no longer promoted. */
  problems(promoted: ReadonlyMap<string, TopicImage>): SyncProblem[] {
    const problems: SyncProblem[] = [];
    for (const [topic, offsets] of this.#offsets) {
      if (!promoted.has(topic)) {
        this.#offsets.delete(topic);
        this.#copiedBack.delete(topic);
        continue;
      }
      const count = offsets.values().reduce((sum, one) => sum + one, 0);
      if (count === 0 || this.#copiedBack.has(topic)) continue;
      const [index] = offsets.entries().find(([, late]) => late > 0)!;
      const from = copiedEnd(promoted.get(topic)!, index);
      const rescue = `To rescue those of partition ${index}, pipe \`caudal consume ${topic} --partition ${index} --from offset:${from} --exit --read-committed --format json\` against the source cluster into \`caudal produce ${topic} --format json --keep-partition\` here. Other partitions have such records from their reset offset on.`;
      const message = `The topic ${topic} has grown by ${count} offsets in the source cluster since its promotion. This cluster does not get these records. Move the producer that still writes there. ${rescue}`;
      problems.push({ cause: 'source-still-written', topic, message });
    }
    return problems;
  }
}
