// The cluster's metadata as of one offset of the metadata log. Images are immutable: a change creates a new image that shares most
// data with the old one, so readers may keep any number of them.
//
// An equal image results from replaying the log up to `lastContainedOffset`, or from the records of `imageRecords`.

import { offset, type Offset } from '../../../common/base/brand.ts';
import { producerIdsRecord } from '../../../common/protocol/generated/record/producer-ids-record.ts';
import { aclRecords, type AclsImage, emptyAcls } from './acls.ts';
import { brokerRecords, emptyBrokers, type BrokersImage } from './brokers.ts';
import { configRecords, emptyConfigs, type ConfigsImage } from './configs.ts';
import { emptyFeatures, featureRecords, type FeaturesImage } from './features.ts';
import { type KeyedRecords, noKeyedRecords } from './keyed-records.ts';
import type { EffectiveRecord, MetadataRecord } from './metadata-record.ts';
import { emptyTopics, topicRecords, type TopicsImage } from './topics.ts';

export interface MetadataImage {
  /** -1 before the first record. */
  readonly lastContainedOffset: Offset;
  readonly features: FeaturesImage;
  readonly brokers: BrokersImage;
  readonly topics: TopicsImage;
  readonly configs: ConfigsImage;
  readonly acls: AclsImage;
  /** The first producer id that is not assigned to a broker yet. */
  readonly nextProducerId: number;
  readonly keyed: KeyedRecords;
  /** Records of a metadata transaction that has not ended (KIP-868). They have no effect yet. There is no snapshot of such an image. */
  readonly transaction: readonly EffectiveRecord[] | undefined;
}

export const emptyImage: MetadataImage = {
  lastContainedOffset: offset(-1),
  features: emptyFeatures,
  brokers: emptyBrokers,
  topics: emptyTopics,
  configs: emptyConfigs,
  acls: emptyAcls,
  nextProducerId: 0,
  keyed: noKeyedRecords,
  transaction: undefined,
};

/** Returns the records of a snapshot. Applied to the empty image, they give this image. */
export function* imageRecords(image: MetadataImage): Generator<MetadataRecord> {
  yield* featureRecords(image.features);
  yield* brokerRecords(image.brokers);
  yield* topicRecords(image.topics);
  yield* configRecords(image.configs);
  yield* aclRecords(image.acls);
  if (image.nextProducerId > 0) {
    const value = producerIdsRecord({ brokerId: -1, nextProducerId: image.nextProducerId });
    yield { type: 'ProducerIdsRecord', value };
  }
  yield* image.keyed.values();
}
