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
import type { HostedTopic } from '../../../broker/host/replication/hosting/hosted-topics.ts';
import { Violation } from '../../support/violation.ts';
import { storedTopics } from '../../../broker/core/metadata/topics.ts';

interface AgreeingServer {
  readonly serving: Broker | undefined;
  /** With it, the broker is checked only after its own events. */
  readonly machine?: { readonly turns: number };
}

/** A server as it was at its last check. */
interface CheckedServer {
  readonly server: AgreeingServer;
  turns: number | undefined;
  image: MetadataImage | undefined;
  /** They are looked up only when metadata changes, since an hour has millions of events. */
  copies: readonly Copy[];
}

/** One partition on one broker. */
interface Copy {
  readonly broker: Broker;
  readonly topic: HostedTopic;
  readonly index: number;
  /** The same partition on the other brokers. */
  others: readonly Copy[];
  /** The leader whose epoch was checked last. */
  checked: PartitionLeader | undefined;
}

export class BrokerAgreement {
  readonly #servers: readonly CheckedServer[];
  readonly #leaders = new Map<string, Broker>();
  readonly #ledPartitions = new Set<string>();
  /** The metadata with the highest offset that any broker has served with, also if that broker is down now. */
  newestImage: MetadataImage | undefined;

  constructor(servers: readonly AgreeingServer[]) {
    this.#servers = servers.map((server) => ({ server, turns: undefined, image: undefined, copies: [] }));
  }

  /** Number of times that a partition got another leader, or the same one in a new epoch. */
  get leaderChanges(): number {
    return this.#leaders.size - this.#ledPartitions.size;
  }

  check(): void {
    const active = this.#servers.filter(mayHaveChanged);
    for (const checked of active) {
      checked.turns = checked.server.machine?.turns;
      const image = checked.server.serving?.metadata.image();
      if (image === checked.image) continue;
      if (image !== undefined) this.#checkImage(image);
      checked.image = image;
      this.#findCopies(checked);
    }
    for (const { copies } of active) for (const copy of copies) this.#checkCopy(copy);
  }

  get #copies(): Copy[] {
    return this.#servers.flatMap(({ copies }) => copies);
  }

  #findCopies(checked: CheckedServer): void {
    const { serving } = checked.server;
    checked.copies = serving === undefined ? [] : copiesOn(serving);
    for (const copies of Map.groupBy(this.#copies, ({ topic, index }) => `${topic.id}/${index}`).values())
      for (const copy of copies) copy.others = copies.filter((other) => other !== copy);
  }

  /** Checks each pair of a leader and a follower that has this copy. */
  #checkCopy(copy: Copy): void {
    const replica = copy.topic.replicas[copy.index];
    if (replica === undefined) return;
    const { leader } = replica;
    if (leader !== undefined && leader !== copy.checked) this.#checkEpoch(leader, copy.broker);
    copy.checked = leader;
    for (const other of copy.others) {
      if (leader !== undefined) checkIsr(leader, other);
      else checkIsr(other.topic.replicas[other.index]?.leader, copy);
    }
  }

  #checkImage(image: MetadataImage): void {
    const other = this.#servers.find(
      (one) => one.image?.lastContainedOffset === image.lastContainedOffset,
    )?.image;
    if (other !== undefined && !isDeepStrictEqual([...imageRecords(image)], [...imageRecords(other)]))
      throw new Violation(`two brokers have different metadata at offset ${image.lastContainedOffset}`);
    if (image.lastContainedOffset > (this.newestImage?.lastContainedOffset ?? -1)) this.newestImage = image;
  }

  #checkEpoch({ leaderEpoch, stored: { log } }: PartitionLeader, broker: Broker): void {
    const name = `${log.name} (${log.topicId})`;
    const term = `${name} in leader epoch ${leaderEpoch}`;
    // A single broker keeps its epochs over a clean stop.
    if (this.#servers.length > 1 && (this.#leaders.get(term) ?? broker) !== broker)
      throw new Violation(`two processes lead ${term}`);
    this.#ledPartitions.add(name);
    this.#leaders.set(term, broker);
  }
}

const mayHaveChanged = ({ server: { machine }, turns }: CheckedServer): boolean =>
  machine === undefined || machine.turns !== turns;

function copiesOn(broker: Broker): Copy[] {
  return [...storedTopics(broker.metadata.image().topics)].flatMap(({ id, partitions }) => {
    const topic = broker.replicas.storedTopic(id)!;
    return partitions.map((_, index) => ({ broker, topic, index, others: [], checked: undefined }));
  });
}

function checkIsr(leader: PartitionLeader | undefined, { broker, topic, index }: Copy): void {
  if (leader === undefined) return;
  const stored = topic.replicas[index]?.follower?.stored;
  if (stored === undefined || stored.acknowledgeableOffset >= leader.highWatermark) return;
  const { nodeId } = broker.storage.identity;
  const knowsIsr = topic.image.partitions[index]!.partitionEpoch === leader.isr.partitionEpoch;
  if (knowsIsr && leader.isr.committed.some((id) => id === nodeId))
    throw new Violation(`broker ${nodeId} is in the ISR of ${stored.log.name}, and lacks committed records`);
}
