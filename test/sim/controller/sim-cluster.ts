// A cluster of simulated brokers with a real controller. After each batch of records, it checks every partition:
// - the leader is in the ISR, the ISR is within the replicas, and the ELR is apart from the ISR
// - a partition has a leader if any member of ISR or ELR can lead
// - a new leader has a new epoch, and epochs never decrease
// - members of ISR and ELR have every committed record, unless an unclean election was allowed or no complete log is left

import assert from 'node:assert/strict';
import { offset, type BrokerId } from '../../../common/base/brand.ts';
import type { Prng } from '../../../common/base/prng.ts';
import {
  Controller,
  type ControllerCommandName,
  type ControllerCommands,
} from '../../../broker/core/controller/controller.ts';
import { ConfigCache } from '../../../broker/core/config/config-cache.ts';
import { brokerStateOf } from '../../../broker/core/metadata/brokers.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { minIsrOf, noLeader, type PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import { contentOf, now, throughSnapshot } from '../metadata/images.ts';
import { commonLength, type SimBroker } from './sim-replicas.ts';

const owner = { brokerId: 1 as BrokerId, staticConfigs: new Map<string, string>() };

export interface SimPartition {
  readonly key: string;
  readonly topic: TopicImage;
  readonly index: number;
  readonly image: PartitionImage;
}

export class SimCluster {
  readonly brokers: readonly SimBroker[];
  readonly #prng: Prng;
  readonly #log: { readonly record: MetadataRecord; readonly offset: number }[] = [];
  readonly #configs = new ConfigCache(owner);
  #controller = new Controller(owner, emptyImage);
  #nextOffset = 0;
  image: MetadataImage = emptyImage;
  /** Committed records by partition. */
  readonly #committed = new Map<string, readonly number[]>();

  constructor(prng: Prng, brokers: readonly SimBroker[]) {
    this.#prng = prng;
    this.brokers = brokers;
  }

  broker(id: BrokerId): SimBroker {
    return this.brokers.find((broker) => broker.id === id)!;
  }

  /** Decides and commits a command. `mayLose`: an administrator accepts the loss of records. */
  propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
    mayLose = false,
  ): ControllerCommands[Name]['response'] {
    // Records of the quorum stand between those of the controller.
    this.#nextOffset += this.#prng.below(3);
    const before = this.image;
    const decision = this.#controller.decide(name, command, now, offset(this.#nextOffset));
    for (const record of decision.records) {
      this.#controller.apply(record, offset(this.#nextOffset));
      this.#log.push({ record, offset: this.#nextOffset++ });
    }
    this.image = this.#controller.takeUpdate().image;
    if (decision.records.length > 0) this.#check(before, mayLose);
    return decision.response;
  }

  /** Another broker becomes the active controller. */
  changeController(): void {
    this.#controller = new Controller(owner, this.image);
  }

  get lastOffset(): number {
    return this.image.lastContainedOffset;
  }

  partitions(image: MetadataImage = this.image): SimPartition[] {
    return [...image.topics.visibleByName.values()].flatMap((topic) =>
      topic.partitions.map((partition, index) => ({
        key: `${topic.id}:${index}`,
        topic,
        index,
        image: partition,
      })),
    );
  }

  configOf(topic: TopicImage): ReturnType<ConfigCache['topicConfig']> {
    return this.#configs.topicConfig(this.image, topic.name);
  }

  /** The leader commits what all of `isr` has. */
  commit({ key, topic, image }: SimPartition, isr: readonly BrokerId[]): void {
    if (image.isr.length < minIsrOf(image, this.configOf(topic).minInsyncReplicas)) return;
    const { records } = this.broker(image.leader).log(key);
    const end = Math.min(...isr.map((id) => commonLength(records, this.broker(id).log(key).records)));
    if (end > (this.#committed.get(key)?.length ?? 0)) this.#committed.set(key, records.slice(0, end));
  }

  #check(before: MetadataImage, mayLose: boolean): void {
    for (const partition of this.partitions()) {
      const { topic, index, image } = partition;
      const previous = before.topics.visibleById.get(topic.id)?.partitions[index];
      if (previous === image) continue;
      this.#checkState(image);
      if (previous !== undefined) checkEpochs(previous, image);
      this.#checkRecords(partition, mayLose || this.configOf(topic).uncleanLeaderElectionEnable);
    }
  }

  #checkState({ replicas, isr, eligibleLeaderReplicas: elr, ...image }: PartitionImage): void {
    const { leader, addingReplicas, removingReplicas, directories } = image;
    for (const ids of [replicas, isr, elr, addingReplicas, removingReplicas]) {
      assert.equal(new Set(ids).size, ids.length);
      assert.ok(ids.every((id) => replicas.includes(id)));
    }
    assert.equal(directories.length, replicas.length);
    assert.ok(elr.every((id) => !isr.includes(id)));
    const { brokers } = this.image;
    assert.ok(
      isr.every((id) => brokerStateOf(brokers, id) !== 'fenced'),
      'no member of the ISR is fenced',
    );
    if (leader === noLeader) {
      assert.deepEqual(isr, []);
      assert.ok(
        elr.every((id) => brokerStateOf(brokers, id) === 'fenced'),
        'a live member of the ELR leads',
      );
    } else assert.ok(isr.includes(leader));
  }

  #checkRecords({ key, image }: SimPartition, mayLose: boolean): void {
    const committed = this.#committed.get(key) ?? [];
    const members = [...image.isr, ...image.eligibleLeaderReplicas].map((id) => this.broker(id));
    for (const member of members) {
      const { records, isSuspect } = member.log(key);
      // The controller learns of a loss when the broker registers again.
      const isExcused = mayLose || (isSuspect && (member.process === undefined || members.length === 1));
      assert.ok(
        isExcused || commonLength(records, committed) === committed.length,
        'members of ISR and ELR have all committed records',
      );
    }
    const leader = members.find(({ id }) => id === image.leader);
    if (leader === undefined || (leader.process === undefined && !mayLose)) return;
    const log = leader.log(key);
    log.isSuspect = false;
    this.#committed.set(key, committed.slice(0, commonLength(log.records, committed)));
  }

  /** A replay of the log and a snapshot give the same image. */
  checkReplay(): void {
    const delta = new MetadataDelta(emptyImage);
    for (const entry of this.#log) delta.apply(entry.record, offset(entry.offset));
    assert.deepEqual(contentOf(delta.toImage()), contentOf(this.image));
    assert.deepEqual(contentOf(throughSnapshot(this.image)), contentOf(this.image));
  }
}

function checkEpochs(before: PartitionImage, after: PartitionImage): void {
  assert.equal(after.partitionEpoch > before.partitionEpoch, true);
  assert.ok(after.leaderEpoch >= before.leaderEpoch);
  if (after.leader !== before.leader) assert.ok(after.leaderEpoch > before.leaderEpoch);
}
