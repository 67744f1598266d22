// One run of a simulated cluster of 3 to 7 brokers. First, random steps: writes and copies, proposals of leaders that arrive late, brokers
// that are killed, stopped, replaced and paused, and commands of administrators. Then all brokers return, and every partition must
// become completely in sync.

import assert from 'node:assert/strict';
import type { BrokerId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { noLeader, type PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionRequest,
  alterPartitionRequestPartition,
  type AlterPartitionRequest,
} from '../../../common/protocol/generated/alter-partition.ts';
import { electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';
import { alterPartitionReassignmentsRequest } from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import { uuid } from '../metadata/images.ts';
import { SimCluster, type SimPartition } from './sim-cluster.ts';
import { fetchFrom, SimBroker } from './sim-replicas.ts';

const steps = 400;

interface Proposal {
  /** The partition as the leader knew it. */
  readonly image: PartitionImage;
  readonly isr: readonly BrokerId[];
  readonly request: AlterPartitionRequest;
}

const brokerWishes = ['serve', 'serve', 'serve', 'stop', 'write nothing'] as const;
type BrokerWish = (typeof brokerWishes)[number];

export class ControllerRun {
  readonly #prng: Prng;
  readonly #cluster: SimCluster;
  /** Proposed changes of the ISR that the controller has not received yet. */
  #proposals: Proposal[] = [];
  /** Partitions whose last complete log was on a disk that is gone. */
  readonly #lost = new Set<string>();
  #records = 0;
  #topics = 0;

  constructor(seed: number) {
    const prng = new Prng(seed);
    this.#prng = prng;
    const racks = prng.pick([[null], ['a', 'b'], ['a', 'b', 'c']]);
    const brokers = Array.from(
      { length: prng.between(3, 7) },
      (_, index) => new SimBroker((index * 2 + 1) as BrokerId, racks[index % racks.length]!, uuid(prng)),
    );
    this.#cluster = new SimCluster(prng, brokers);
  }

  run(): void {
    for (const broker of this.#cluster.brokers) this.#start(broker);
    for (let count = this.#prng.between(2, 4); count > 0; count--) this.#createTopic();
    for (let step = 0; step < steps; step++) this.#step();
    this.#settle();
    this.#cluster.checkReplay();
  }

  #step(): void {
    const prng = this.#prng;
    const broker = prng.pick(this.#cluster.brokers);
    const partition = prng.pick(this.#cluster.partitions());
    const kind = prng.below(100);
    if (kind < 20) return this.#write(partition);
    if (kind < 45) return this.#copy(partition, prng.below(4));
    if (kind < 60) return this.#proposeIsr(partition);
    if (kind < 72) return this.#deliverProposal();
    if (kind < 80) return this.#heartbeat(broker, prng.pick(brokerWishes));
    if (kind < 85) {
      this.#kill(broker);
      if (prng.chance(0.3)) this.#start(broker);
      return;
    }
    if (kind < 90) return this.#start(broker);
    if (kind < 93) return this.#endSessions();
    return this.#administrate(partition, broker);
  }

  #leaderOf({ image }: SimPartition): SimBroker | undefined {
    if (image.leader === noLeader) return undefined;
    const leader = this.#cluster.broker(image.leader);
    return leader.process === undefined ? undefined : leader;
  }

  #write(partition: SimPartition): void {
    this.#leaderOf(partition)
      ?.log(partition.key)
      .records.push(++this.#records);
    this.#commit(partition);
  }

  #copy(partition: SimPartition, count: number): void {
    const leader = this.#leaderOf(partition);
    if (leader === undefined) return;
    for (const id of partition.image.replicas) {
      const follower = this.#cluster.broker(id);
      if (follower === leader || follower.process === undefined) continue;
      fetchFrom(leader.log(partition.key), follower.log(partition.key), count);
    }
    this.#commit(partition);
  }

  /** A proposal counts until the partition changes: the controller refuses it from then on. */
  #commit(partition: SimPartition): void {
    if (this.#leaderOf(partition) === undefined) return;
    const pending = this.#proposals.filter(({ image }) => image === partition.image);
    this.#cluster.commit(partition, [...partition.image.isr, ...pending.flatMap(({ isr }) => isr)]);
  }

  /** The leader proposes the replicas that have its whole log, as far as it knows them to be alive. */
  #proposeIsr({ key, topic, index, image }: SimPartition): void {
    const leader = image.leader === noLeader ? undefined : this.#cluster.broker(image.leader);
    if (leader?.process === undefined) return;
    const end = leader.log(key).records.at(-1);
    const { brokers } = this.#cluster.image;
    const isr = image.replicas.filter(
      (id) => id === leader.id || this.#cluster.broker(id).log(key).records.at(-1) === end,
    );
    const partition = alterPartitionRequestPartition({
      partitionIndex: index,
      leaderEpoch: image.leaderEpoch,
      partitionEpoch: image.partitionEpoch,
      newIsrWithEpochs: isr.map((id) => ({ brokerId: id, brokerEpoch: brokers.get(id)?.epoch ?? -1 })),
    });
    const request = alterPartitionRequest({
      brokerId: leader.id,
      brokerEpoch: leader.process.epoch,
      topics: [{ topicId: topic.id, partitions: [partition] }],
    });
    this.#proposals.push({ image, isr, request });
  }

  #deliverProposal(): void {
    if (this.#proposals.length === 0) return;
    const [proposal] = this.#proposals.splice(this.#prng.below(this.#proposals.length), 1);
    this.#cluster.propose('alterPartition', proposal!.request);
  }

  #heartbeat(broker: SimBroker, wish: BrokerWish): void {
    const { process } = broker;
    if (process === undefined) return;
    if (this.#prng.chance(0.8)) process.metadataOffset = this.#cluster.lastOffset;
    const others = this.#cluster.brokers.filter(
      ({ id }) => id !== broker.id && this.#cluster.image.brokers.get(id)?.fenced === false,
    );
    const { shouldShutDown } = this.#cluster.propose('brokerHeartbeat', {
      brokerId: broker.id,
      brokerEpoch: process.epoch,
      currentMetadataOffset: process.metadataOffset,
      othersMetadataOffset: Math.min(...others.map((other) => other.process?.metadataOffset ?? -1)),
      wantFence: false,
      wantShutDown: wish === 'stop',
      offlineLogDirs: wish === 'write nothing' ? [broker.directory] : [],
    });
    if (!shouldShutDown) return;
    broker.process = undefined;
    broker.stoppedCleanly = true;
  }

  /** Without `flush.mode=durable`, the end of a log can be lost. */
  #kill(broker: SimBroker): void {
    if (broker.process === undefined) return;
    broker.process = undefined;
    broker.stoppedCleanly = false;
    for (const { key, topic } of this.#cluster.partitions()) {
      const log = broker.logs.get(key);
      if (log === undefined || this.#cluster.configOf(topic).flushMode === 'durable') continue;
      log.records.length = this.#prng.below(log.records.length + 1);
      log.isSuspect = true;
    }
  }

  #start(broker: SimBroker): void {
    if (broker.process !== undefined) return;
    if (broker.logs.size > 0 && this.#prng.chance(0.05)) this.#replaceDisk(broker);
    const incarnationId = uuid(this.#prng);
    const { errorCode: error, brokerEpoch } = this.#cluster.propose('registerBroker', {
      brokerId: broker.id,
      incarnationId,
      endpoints: [],
      features: [],
      rack: broker.rack,
      logDirs: [broker.directory],
      cleanShutdown: broker.stoppedCleanly,
      joining: { previousMayRun: false },
    });
    assert.equal(error, errorCode.NONE);
    broker.process = { incarnationId, epoch: brokerEpoch, metadataOffset: this.#cluster.lastOffset };
    this.#heartbeat(broker, 'serve');
  }

  #replaceDisk(broker: SimBroker): void {
    for (const { key, image } of this.#cluster.partitions()) {
      const complete = [...image.isr, ...image.eligibleLeaderReplicas];
      if (complete.length === 1 && complete[0] === broker.id) this.#lost.add(key);
    }
    broker.directory = uuid(this.#prng);
    broker.stoppedCleanly = true;
    broker.logs.clear();
  }

  /** The sessions of some brokers end together. A few of them were only paused. */
  #endSessions(): void {
    const silent = this.#cluster.brokers.filter(({ process }) =>
      this.#prng.chance(process === undefined ? 0.7 : 0.1),
    );
    const brokers = silent.map(({ id }) => ({
      brokerId: id,
      brokerEpoch: this.#cluster.image.brokers.get(id)?.epoch ?? -1,
    }));
    this.#cluster.propose('fenceBrokers', { brokers });
  }

  #administrate({ topic, index, image }: SimPartition, broker: SimBroker): void {
    const prng = this.#prng;
    switch (prng.below(7)) {
      case 0:
        return this.#cluster.changeController();
      case 1: {
        const ids = prng.shuffle([...this.#cluster.image.brokers.keys()]);
        const replicas = prng.chance(0.2) ? null : ids.slice(0, prng.between(1, ids.length));
        return this.#reassign(topic.name, index, replicas);
      }
      case 2:
        return this.#elect(topic.name, index, prng.chance(0.2) ? 1 : 0);
      case 3:
        return this.#setConfig(topic.name, 'min.insync.replicas', String(prng.between(1, 3)));
      case 4:
        return this.#setConfig(topic.name, 'unclean.leader.election.enable', String(prng.chance(0.2)));
      case 5:
        // Only brokers that will not return are unregistered, and those that were thought to be.
        if (broker.process === undefined) {
          this.#cluster.propose('unregisterBroker', { brokerId: broker.id });
        }
        return;
      default:
        if (image.partitionEpoch % 2 === 0) this.#createTopic();
    }
  }

  #reassign(name: string, partitionIndex: number, replicas: number[] | null): void {
    const topics = [{ name, partitions: [{ partitionIndex, replicas }] }];
    this.#cluster.propose('alterReassignments', alterPartitionReassignmentsRequest({ topics }));
  }

  #elect(topic: string, partition: number, electionType: number): void {
    const topicPartitions = [{ topic, partitions: [partition] }];
    const request = electLeadersRequest({ electionType, topicPartitions });
    this.#cluster.propose('electLeaders', request, electionType === 1);
  }

  #setConfig(name: string, config: string, value: string): void {
    this.#cluster.propose('alterConfigs', {
      resources: [{ resource: { type: 2, name }, changes: [{ name: config, operation: 'set', value }] }],
      replace: false,
      validateOnly: false,
    });
  }

  #createTopic(): void {
    const prng = this.#prng;
    if (this.#topics >= 6) return;
    const configs = [
      { name: 'min.insync.replicas', value: String(prng.between(1, 3)) },
      { name: 'flush.mode', value: prng.pick(['durable', 'durable', 'replicated']) },
      { name: 'unclean.leader.election.enable', value: String(prng.chance(0.1)) },
    ];
    this.#cluster.propose('createTopics', {
      topics: [
        {
          name: `t${this.#topics++}`,
          topicId: uuid(prng),
          numPartitions: prng.between(1, 3),
          replicationFactor: prng.between(1, 3),
          assignments: [],
          configs,
        },
      ],
      validateOnly: false,
    });
  }

  /** Without faults, all replicas of every partition come in sync, and reassignments end. */
  #settle(): void {
    this.#proposals = [];
    for (let round = 0; round < 4; round++) {
      for (const broker of this.#cluster.brokers) this.#start(broker);
      for (const broker of this.#cluster.brokers) {
        if (broker.process !== undefined) broker.process.metadataOffset = this.#cluster.lastOffset;
        const isStopping = this.#cluster.image.brokers.get(broker.id)?.isDemoted === true;
        this.#heartbeat(broker, isStopping ? 'stop' : 'serve');
      }
      for (const partition of this.#cluster.partitions()) {
        this.#copy(partition, Infinity);
        this.#proposeIsr(partition);
        this.#deliverProposal();
      }
    }
    for (const { key, image } of this.#cluster.partitions()) {
      if (image.leader === noLeader) {
        assert.ok(this.#lost.has(key), 'a partition with a complete log has a leader');
        continue;
      }
      assert.deepEqual([...image.isr].sort(), [...image.replicas].sort(), 'all replicas come in sync');
      assert.deepEqual([image.addingReplicas, image.removingReplicas], [[], []], 'each reassignment ends');
      assert.deepEqual(image.eligibleLeaderReplicas, [], 'a full ISR leaves no replica in the ELR');
    }
  }
}
