// Replaces an image by the records of a snapshot. Subscribers need the changes between the two images, so that topics and brokers that
// the snapshot lacks are removed, and all others stay.

import type { Offset } from '../../../common/base/brand.ts';
import { configRecord } from '../../../common/protocol/generated/record/config-record.ts';
import { featureLevelRecord } from '../../../common/protocol/generated/record/feature-level-record.ts';
import { removeTopicRecord } from '../../../common/protocol/generated/record/remove-topic-record.ts';
import { unregisterBrokerRecord } from '../../../common/protocol/generated/record/unregister-broker-record.ts';
import { emptyAcls } from './acls.ts';
import { abortTransaction, MetadataDelta } from './delta.ts';
import { imageRecords, type MetadataImage } from './image.ts';
import type { MetadataRecord } from './metadata-record.ts';

/** `at` is the offset of the last record that the snapshot contains. */
export function replaceImage(
  before: MetadataImage,
  snapshot: readonly MetadataRecord[],
  at: Offset,
): MetadataDelta {
  const delta = new MetadataDelta(before);
  delta.isFromSnapshot = true;
  delta.apply(abortTransaction, at);
  delta.keyed.clear();
  delta.acls = emptyAcls;
  const kept = new Set(snapshot.map(keyOf));
  for (const record of imageRecords(before)) {
    const removal = kept.has(keyOf(record)) ? undefined : removalOf(record);
    if (removal !== undefined) delta.apply(removal, at);
  }
  for (const record of snapshot) delta.apply(record, at);
  return delta;
}

/** Two records with the same key describe the same topic, broker, configuration or feature. */
function keyOf({ type, value }: MetadataRecord): string {
  if (type === 'TopicRecord') return `topic ${value.topicId}`;
  if (type === 'RegisterBrokerRecord') return `broker ${value.brokerId}`;
  if (type === 'ConfigRecord') return `config ${value.resourceType} ${value.resourceName} ${value.name}`;
  return type === 'FeatureLevelRecord' ? `feature ${value.name}` : type;
}

/** Returns the record that undoes a record of an image. Undefined if there is nothing to undo. */
function removalOf({ type, value }: MetadataRecord): MetadataRecord | undefined {
  if (type === 'TopicRecord')
    return { type: 'RemoveTopicRecord', value: removeTopicRecord({ topicId: value.topicId }) };
  if (type === 'RegisterBrokerRecord') {
    const { brokerId, brokerEpoch } = value;
    return { type: 'UnregisterBrokerRecord', value: unregisterBrokerRecord({ brokerId, brokerEpoch }) };
  }
  if (type === 'ConfigRecord') return { type, value: configRecord({ ...value, value: null }) };
  return type === 'FeatureLevelRecord'
    ? { type, value: featureLevelRecord({ ...value, featureLevel: 0 }) }
    : undefined;
}
