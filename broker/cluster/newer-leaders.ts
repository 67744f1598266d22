// A broker with a stalled disk cannot store metadata, so its image still says that it leads. It asks the other
// brokers for their metadata instead. A higher leader epoch there is committed. The broker then ends its role,
// which answers the waiting requests, and names the new leader to its clients. It never begins a role this way.
// A broker that cannot reach the controller does the same.

import { brokerId, type BrokerId, leaderEpoch, type TopicId } from '../../common/base/brand.ts';
import type { Loop, Tasks } from '../../common/flow/tasks.ts';
import { isPeerFailure } from '../../common/peer/peer-connection.ts';
import {
  metadataApi,
  metadataRequest,
  type MetadataResponseTopic,
} from '../../common/protocol/generated/metadata.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import type { PartitionImage } from '../core/metadata/partition-image.ts';
import type { BrokerPeers } from '../host/broker-peers.ts';
import type { ReplicaManager } from '../host/replication/replica-manager.ts';

export interface NewerLeadersOptions {
  readonly tasks: Tasks;
  readonly brokerId: BrokerId;
  readonly image: () => MetadataImage;
  readonly peers: Pick<BrokerPeers, 'call'>;
  readonly replicas: Pick<ReplicaManager, 'storedTopic' | 'pendingBytes' | 'store'>;
}

type NewerLeader = Pick<PartitionImage, 'leader' | 'leaderEpoch' | 'isr'>;

const pauseMs = 200;
/** A large answer costs both brokers more. */
const pauseMsPerPartition = 0.1;
const timeoutMs = 2_000;

export class NewerLeaders {
  readonly #options: NewerLeadersOptions;
  readonly #loop: Loop;
  /** By partition. An entry leaves when the own image has reached its epoch. */
  readonly #newer = new Map<TopicId, Map<number, NewerLeader>>();
  readonly #asked = new Set<BrokerId>();
  #corrected: { readonly own: MetadataImage; readonly image: MetadataImage } | undefined;
  #rounds = 0;

  constructor(options: NewerLeadersOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, () => {
      options.tasks.run(() => this.#askNext());
      return Infinity;
    });
  }

  get hasFoundAny(): boolean {
    // `image` forgets the leaders that the own metadata has by now.
    if (this.#newer.size > 0) this.image();
    return this.#newer.size > 0;
  }

  /** Call it repeatedly while the own image may be stale. */
  askSoon(): void {
    this.#loop.wake(pauseMs + pauseMsPerPartition * this.#options.image().topics.partitionCount);
  }

  async #askNext(): Promise<void> {
    const { image, peers, tasks, brokerId: self } = this.#options;
    const others = [...image().brokers.keys()].filter((id) => id !== self && !this.#asked.has(id));
    const peer = others[this.#rounds++ % others.length];
    if (peer === undefined) return;
    this.#asked.add(peer);
    try {
      const request = metadataRequest({ topics: null, allowAutoTopicCreation: false });
      const { topics } = await peers.call(peer, metadataApi, { request, timeoutMs });
      if (!tasks.isStopped) for (const topic of topics) this.#learn(topic);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
    }
    this.#asked.delete(peer);
  }

  #learn({ topicId, partitions }: MetadataResponseTopic): void {
    const { image, replicas } = this.#options;
    const own = image().topics.visibleById.get(topicId);
    if (own === undefined) return;
    for (const { partitionIndex: index, leaderId, leaderEpoch: epoch, isrNodes } of partitions) {
      const known = this.#newer.get(own.id);
      const ownEpoch = own.partitions[index]?.leaderEpoch ?? Infinity;
      if (epoch <= Math.max(ownEpoch, known?.get(index)?.leaderEpoch ?? -1)) continue;
      const newer = {
        leader: brokerId(leaderId),
        leaderEpoch: leaderEpoch(epoch),
        isr: isrNodes.map(brokerId),
      };
      this.#newer.set(own.id, (known ?? new Map<number, NewerLeader>()).set(index, newer));
      this.#corrected = undefined;
      replicas.storedTopic(own.id)?.replicas[index]?.supersede(newer);
    }
  }

  /** The own image with the newer leaders. It is only for answers to clients. */
  image(): MetadataImage {
    const own = this.#options.image();
    if (this.#corrected?.own === own) return this.#corrected.image;
    this.#corrected = this.#newer.size === 0 ? undefined : { own, image: this.#correct(own) };
    return this.#corrected?.image ?? own;
  }

  #correct(own: MetadataImage): MetadataImage {
    let { visibleById, visibleByName } = own.topics;
    for (const [id, newer] of this.#newer) {
      const topic = visibleById.get(id);
      for (const [index, { leaderEpoch: epoch }] of newer)
        if (epoch <= (topic?.partitions[index]?.leaderEpoch ?? Infinity)) newer.delete(index);
      if (topic === undefined || newer.size === 0) {
        this.#newer.delete(id);
        continue;
      }
      const partitions = topic.partitions.map((partition, index) => ({ ...partition, ...newer.get(index) }));
      visibleById = visibleById.with(id, { ...topic, partitions });
      visibleByName = visibleByName.with(topic.name, { ...topic, partitions });
    }
    return { ...own, topics: { ...own.topics, visibleById, visibleByName } };
  }
}
