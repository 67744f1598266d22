// Read-only state that command handlers of the controller may use, and the rules that features add to these handlers.

import type { BrokerId, Offset, WallMs } from '../../../common/base/brand.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import type { ConfigCache } from '../config/config-cache.ts';
import type { TopicConfig } from '../config/config-tables.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { OrderBarrier } from '../../../common/base/order-barrier.ts';
import type { ConfigResource, ConfigValues } from '../metadata/configs.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import type { PartitionImage } from '../metadata/partition-image.ts';
import type { TopicImage } from '../metadata/topics.ts';
import type { ApiError } from './api-error.ts';

export interface ControllerView {
  readonly image: MetadataImage;
  /** Effective configurations of the broker that runs this controller. They give topics their defaults. */
  readonly configs: ConfigCache;
  readonly rules: FeatureRules;
  /** The node that runs this controller. */
  readonly nodeId: BrokerId;
  /** The users that a new cluster starts with. */
  readonly firstCredentials: readonly UserScramCredentialRecord[];
  /** The number of brokers that this node has seen form its cluster, or 0. Undefined without a quorum. */
  readonly formingBrokers: number | undefined;
  /** The disk of this node ignores upper and lower case in names. */
  readonly diskIgnoresCase: boolean;
  /** This controller began with an empty log, or has assigned the last block of producer ids. */
  readonly knowsProducerIds: boolean;
  /** True if the node takes part in the metadata quorum now. Its broker may still be starting. */
  readonly answersInQuorum?: ((id: BrokerId) => boolean) | undefined;
  readonly now: WallMs;
  /** Offset that the first record of this decision will have. */
  readonly nextOffset: Offset;
  /**
   * Offset of the last registration change of `id`. A broker at this offset also knows the leader changes of that decision.
   */
  readonly registrationOffset: (id: BrokerId) => Offset;
}

/** The settings of one resource, before and after a change. */
export interface ResourceValues {
  readonly resource: ConfigResource;
  readonly before: ConfigValues;
  readonly after: ConfigValues;
}

/**
 * `feature-rules.ts` implements these rules. A rule whose name ends in `Error` refuses a change. The records of the other rules are
 * committed together with the change.
 */
export interface FeatureRules {
  creationError(
    view: ControllerView,
    name: string,
    partitions: number,
    values: ConfigValues,
  ): ApiError | undefined;
  /** A feature keeps its own data in the topic. `action` completes the words "it cannot". */
  ownTopicError(image: MetadataImage, name: string, action: string): ApiError | undefined;

  deletionError(topic: TopicImage): ApiError | undefined;
  deletionRecords(topic: TopicImage): MetadataRecord[];

  /** For each change of the partition count, up or down. */
  resizeError(topic: TopicImage): ApiError | undefined;
  /** They follow the records that change the partition count. */
  resizeRecords(view: ControllerView, name: string, change: OrderBarrier): MetadataRecord[] | ApiError;
  /** They precede the records of the new partitions. `count` is higher than the count that clients see. */
  growthRecords(topic: TopicImage, count: number, now: WallMs): MetadataRecord[] | ApiError;

  /** Returns the check that each of the resources of one request passes first, while its values may still be invalid. */
  configPermission(
    view: ControllerView,
    resources: readonly ConfigResource[],
  ): (values: ResourceValues) => ApiError | undefined;
  /** The values have passed the checks of the controller. */
  configError(view: ControllerView, values: ResourceValues): ApiError | undefined;
  configRecords(view: ControllerView, values: ResourceValues): MetadataRecord[];

  /** True if a replica that may lack committed records may become the leader. `partition` can be newer than `topic`. */
  electsUncleanly(config: TopicConfig, topic: TopicImage, index: number, partition: PartitionImage): boolean;

  /** They follow the records of each decision that has some. */
  decisionRecords(image: MetadataImage, records: readonly MetadataRecord[]): MetadataRecord[];
}
