/** Reads all partitions of the topic with read_committed, also while they close, disappear and return. */
import assert from 'node:assert/strict';
import { endOf, isClosed } from '../../../broker/core/metadata/feature-records/fold.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import type { FoldingTopic, ReadRecord } from './folding-topic.ts';

export class LogFollower {
  readonly #cluster: ScriptedCluster;
  readonly #topic: FoldingTopic;
  /** By partition. */
  readonly positions: number[];
  readonly records: readonly ReadRecord[][];

  constructor(cluster: ScriptedCluster, topic: FoldingTopic, partitions: number, pauseMs = 500) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.positions = Array.from({ length: partitions }, () => 0);
    this.records = this.positions.map(() => []);
    for (const partition of this.positions.keys()) cluster.world.watch(this.#follow(partition, pauseMs));
  }

  /** Resolves when no partition has unread records. An open transaction would prevent that. */
  untilAtEnd(): Promise<void> {
    const isAtEnd = (position: number, partition: number): boolean =>
      position === this.#logOf(partition)?.logEndOffset || partition >= this.#cluster.partitions().length;
    return this.#cluster.until(() => this.positions.every(isAtEnd));
  }

  #logOf(partition: number): { readonly logStartOffset: number; readonly logEndOffset: number } | undefined {
    const broker = this.#cluster.brokers.get(this.#topic.leaderOf(partition));
    return broker?.replicas.visibleTopicByName(orders)?.replicas[partition]?.leader?.stored.log;
  }

  async #follow(partition: number, pauseMs: number): Promise<never> {
    for (;;) {
      if (this.#topic.leaderOf(partition) > 0)
        await this.#read(partition).catch((error: unknown) => {
          if (!isPeerFailure(error)) throw error;
        });
      await this.#cluster.world.sleep(pauseMs);
    }
  }

  async #read(partition: number): Promise<void> {
    const position = this.positions[partition]!;
    const { error, records, nextOffset } = await this.#topic.read(partition, position);
    const log = this.#logOf(partition);
    if (error === 'OFFSET_OUT_OF_RANGE' && log !== undefined) {
      assert.ok(position <= log.logEndOffset, `partition ${partition} ends before offset ${position}`);
      this.positions[partition] = Math.max(position, log.logStartOffset);
      return;
    }
    const image = this.#cluster.image.topics.visibleByName.get(orders);
    const { fold } = this.#topic;
    if (image && fold && fold.phase !== 'fold' && isClosed(image, partition))
      for (const { offset } of records)
        assert.ok(
          offset < endOf(fold, partition),
          `the closed partition ${partition} has a record at ${offset}`,
        );
    this.records[partition]!.push(...records);
    this.positions[partition] = nextOffset;
  }
}
