/**
 * What running brokers must have in common after each event, although some have older metadata than others.
 *
 * - Metadata of the same offset is equal.
 * - Each leader epoch of a partition has one leader: one process of one broker. A broker that restarts needs a new epoch.
 * - Each member of the ISR that knows the same partition epoch as its leader has all committed records on its disk.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Broker } from '../../../broker/broker.ts';
import { imageRecords, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { PartitionLeader } from '../../../broker/host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../broker/host/replication/replica-manager.ts';
import { Violation } from '../../support/violation.ts';
import { storedTopics } from '../../../broker/core/metadata/topics.ts';

/** One partition on one broker. */
interface Copy {
  readonly broker: Broker;
  readonly topic: HostedTopic;
  readonly index: number;
  /** The leader whose epoch was checked last. */
  checked: PartitionLeader | undefined;
}

export class BrokerAgreement {
  readonly #servers: readonly { readonly serving: Broker | undefined }[];
  /** The metadata of each server at the last check. */
  readonly #images: (MetadataImage | undefined)[] = [];
  /** The copies of each partition. They are looked up only when metadata changes, since an hour has millions of events. */
  #partitions: readonly (readonly Copy[])[] = [];
  readonly #leaders = new Map<string, Broker>();
  readonly #ledPartitions = new Set<string>();
  /** By partition name, the highest high watermark that was noted. */
  readonly #committed = new Map<string, number>();

  constructor(servers: readonly { readonly serving: Broker | undefined }[]) {
    this.#servers = servers;
  }

  /** Number of times that a partition got another leader, or the same one in a new epoch. */
  get leaderChanges(): number {
    return this.#leaders.size - this.#ledPartitions.size;
  }

  check(): void {
    for (let at = 0; at < this.#servers.length; at++) {
      const image = this.#servers[at]!.serving?.metadata.image();
      if (image === this.#images[at]) continue;
      if (image !== undefined) this.#checkImage(image);
      this.#images[at] = image;
      this.#findCopies();
    }
    for (const copies of this.#partitions)
      for (const copy of copies) {
        const leader = copy.topic.replicas[copy.index]?.leader;
        if (leader === undefined) continue;
        if (leader !== copy.checked) this.#checkEpoch(leader, copy.broker);
        copy.checked = leader;
        checkIsr(leader, copies);
      }
  }

  /** The highest high watermark that any replica of the partition has had. */
  committedEnd(partition: string): number {
    this.#noteCommitted();
    return this.#committed.get(partition) ?? 0;
  }

  #noteCommitted(): void {
    for (const { topic, index } of this.#partitions.flat()) {
      const replica = topic.replicas[index];
      if (replica === undefined) continue;
      const { name } = replica.stored.log;
      this.#committed.set(name, Math.max(replica.highWatermark, this.#committed.get(name) ?? 0));
    }
  }

  #findCopies(): void {
    // The copies of a dead broker are dropped now.
    this.#noteCommitted();
    const copies = this.#servers.flatMap(({ serving }) => (serving === undefined ? [] : copiesOn(serving)));
    this.#partitions = [...Map.groupBy(copies, ({ topic, index }) => `${topic.id}/${index}`).values()];
  }

  #checkImage(image: MetadataImage): void {
    const other = this.#images.find((one) => one?.lastContainedOffset === image.lastContainedOffset);
    if (other !== undefined && !isDeepStrictEqual([...imageRecords(image)], [...imageRecords(other)]))
      throw new Violation(`two brokers have different metadata at offset ${image.lastContainedOffset}`);
  }

  #checkEpoch({ leaderEpoch, stored: { log } }: PartitionLeader, broker: Broker): void {
    const name = `${log.name} (${log.topicId})`;
    const term = `${name} in leader epoch ${leaderEpoch}`;
    if ((this.#leaders.get(term) ?? broker) !== broker) throw new Violation(`two processes lead ${term}`);
    this.#ledPartitions.add(name);
    this.#leaders.set(term, broker);
  }
}

function copiesOn(broker: Broker): Copy[] {
  return [...storedTopics(broker.metadata.image().topics)].flatMap(({ id, partitions }) => {
    const topic = broker.replicas.storedTopic(id)!;
    return partitions.map((_, index) => ({ broker, topic, index, checked: undefined }));
  });
}

function checkIsr({ isr, highWatermark }: PartitionLeader, copies: readonly Copy[]): void {
  for (const { broker, topic, index } of copies) {
    const stored = topic.replicas[index]?.follower?.stored;
    if (stored === undefined || stored.acknowledgeableOffset >= highWatermark) continue;
    const { nodeId } = broker.storage.identity;
    const knowsIsr = topic.image.partitions[index]!.partitionEpoch === isr.partitionEpoch;
    if (knowsIsr && isr.committed.some((id) => id === nodeId))
      throw new Violation(
        `broker ${nodeId} is in the ISR of ${stored.log.name}, and lacks committed records`,
      );
  }
}
