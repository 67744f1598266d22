// The changes of existing partitions in one decision. A decision may begin with records about brokers or configurations. The
// partitions are then adapted to the image after these records, in the same batch. A second change of a partition continues from
// the first one.

import { partitionId, type BrokerId } from '../../../common/base/brand.ts';
import { isDraining } from '../config/broker-marks.ts';
import { topicOverridesOf } from '../config/config-layers.ts';
import type { TopicConfig } from '../config/config-tables.ts';
import { minInsyncConfig, minInsyncOfBrokers } from '../config/min-insync-default.ts';
import { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { partitionChanged, type PartitionImage } from '../metadata/partition-image.ts';
import { storedTopics, type TopicImage } from '../metadata/topics.ts';
import type { ControllerView } from './controller-view.ts';
import { partitionChange, type WantedChange } from './partition-change.ts';
import { getsGapAfterLoss } from '../metadata/offset-gap-rule.ts';

export class PartitionChanges {
  readonly records: MetadataRecord[];
  readonly #configs: ControllerView['configs'];
  readonly #rules: ControllerView['rules'];
  /** The image after the first records. Its partitions are those from before the decision. */
  readonly #image: MetadataImage;
  readonly #now: number;
  readonly #answersInQuorum: ControllerView['answersInQuorum'];
  readonly #draining: ReadonlySet<BrokerId>;
  readonly #minInsyncOfBrokers: ReadonlyMap<BrokerId, number>;
  /** Changed partitions by their original image. */
  readonly #changed = new Map<PartitionImage, PartitionImage>();
  #latest: { readonly name: string; readonly config: TopicConfig } | undefined;

  constructor(
    { image, configs, rules, now, answersInQuorum }: ControllerView,
    first: readonly MetadataRecord[] = [],
  ) {
    this.records = [...first];
    this.#configs = configs;
    this.#rules = rules;
    this.#now = now;
    this.#answersInQuorum = answersInQuorum;
    const delta = new MetadataDelta(image);
    for (const record of first) delta.apply(record, image.lastContainedOffset);
    this.#image = delta.toImage();
    const ids = [...this.#image.brokers.keys()];
    this.#draining = new Set(ids.filter((id) => isDraining(this.#image, id)));
    this.#minInsyncOfBrokers = minInsyncOfBrokers(this.#image);
  }

  /** Returns the partition after the changes so far, or undefined if it does not exist. */
  current(topic: TopicImage, index: number): PartitionImage | undefined {
    const original = topic.partitions[index];
    return original === undefined ? undefined : (this.#changed.get(original) ?? original);
  }

  /** Computed once for all partitions of a topic, which are changed one after the other. */
  configOf({ name }: TopicImage): TopicConfig {
    if (this.#latest?.name !== name) {
      this.#latest = { name, config: this.#configs.topicConfig(this.#image, name) };
    }
    return this.#latest.config;
  }

  /** Changes an existing partition, and returns its new state. */
  change(
    topic: TopicImage,
    index: number,
    wanted: WantedChange,
    config: TopicConfig = this.configOf(topic),
  ): PartitionImage {
    const original = topic.partitions[index]!;
    const image = this.#changed.get(original) ?? original;
    const partition = { topicId: topic.id, partitionId: partitionId(index), image };
    const hasOwnMinimum = topicOverridesOf(this.#image, topic.name).has(minInsyncConfig);
    const value = partitionChange(partition, wanted, {
      brokers: this.#image.brokers,
      draining: this.#draining,
      minInsyncOfBrokers: hasOwnMinimum ? undefined : this.#minInsyncOfBrokers,
      answersInQuorum: this.#answersInQuorum,
      now: this.#now,
      getsGap: getsGapAfterLoss(topic, index, config),
      config: {
        minInsyncReplicas: config.minInsyncReplicas,
        flushMode: config.flushMode,
        uncleanLeaderElectionEnable: this.#rules.electsUncleanly(config, topic, index, image),
      },
    });
    if (value === undefined) return image;
    this.records.push({ type: 'PartitionChangeRecord', value });
    const changed = partitionChanged(image, value);
    this.#changed.set(original, changed);
    return changed;
  }

  /** Adapts all partitions of a topic to the facts. */
  adaptTopic(topic: TopicImage): void {
    for (const index of topic.partitions.keys()) this.change(topic, index, {});
  }

  /** Adapts all partitions that have a replica on this broker. */
  adaptReplicasOf(
    broker: BrokerId,
    wantedOf: (partition: PartitionImage, topic: TopicImage, index: number) => WantedChange = () => ({}),
  ): void {
    for (const topic of storedTopics(this.#image.topics)) {
      for (const [index, partition] of topic.partitions.entries()) {
        if (partition.replicas.includes(broker)) this.change(topic, index, wantedOf(partition, topic, index));
      }
    }
  }
}
