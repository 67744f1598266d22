// Changes that a run of records makes to an image. Subscribers get the delta with the new image, so that they process only the
// changes.

import { assertNever } from '../../../common/base/assert.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { abortTransactionRecord } from '../../../common/protocol/generated/record/abort-transaction-record.ts';
import { type AclsImage, withAcl, withoutAcl } from './acls.ts';
import { BrokersDelta } from './brokers.ts';
import { ConfigsDelta } from './configs.ts';
import { FeaturesDelta } from './features.ts';
import type { MetadataImage } from './image.ts';
import { KeyedRecordsDelta } from './keyed-records.ts';
import type { EffectiveRecord, MetadataRecord } from './metadata-record.ts';
import { TopicsDelta } from './topics-delta.ts';

export const abortTransaction: MetadataRecord = {
  type: 'AbortTransactionRecord',
  value: abortTransactionRecord(),
};

export class MetadataDelta {
  readonly before: MetadataImage;
  readonly features: FeaturesDelta;
  readonly brokers: BrokersDelta;
  readonly topics: TopicsDelta;
  readonly configs: ConfigsDelta;
  readonly keyed: KeyedRecordsDelta;
  /** True if a snapshot replaces the image. Its deleted topics are only missing: no record has deleted them. */
  isFromSnapshot = false;
  /** The access rules after the applied records. */
  acls: AclsImage;
  #nextProducerId: number;
  #transaction: EffectiveRecord[] | undefined;
  #lastContainedOffset: Offset;

  constructor(before: MetadataImage) {
    this.before = before;
    this.features = new FeaturesDelta(before.features);
    this.brokers = new BrokersDelta(before.brokers);
    this.topics = new TopicsDelta(before.topics);
    this.configs = new ConfigsDelta(before.configs);
    this.acls = before.acls;
    this.keyed = new KeyedRecordsDelta(before.keyed);
    this.#nextProducerId = before.nextProducerId;
    this.#transaction = before.transaction && [...before.transaction];
    this.#lastContainedOffset = before.lastContainedOffset;
  }

  /** `offset` is the offset of the record in the log. For a record of a snapshot, it is the offset of the snapshot. */
  apply(record: MetadataRecord, offset: Offset): void {
    this.#lastContainedOffset = offset;
    const records = this.#transaction;
    if (record.type === 'BeginTransactionRecord') this.#transaction = [];
    else if (record.type === 'AbortTransactionRecord') this.#transaction = undefined;
    else if (record.type === 'EndTransactionRecord') {
      this.#transaction = undefined;
      for (const one of records ?? []) this.#apply(one);
    } else if (records === undefined) this.#apply(record);
    else records.push(record);
  }

  #apply(record: EffectiveRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        return this.brokers.register(record.value);
      case 'UnregisterBrokerRecord':
        return this.brokers.unregister(record.value.brokerId);
      case 'BrokerRegistrationChangeRecord':
        return this.brokers.change(record.value);
      case 'FenceBrokerRecord':
        return this.brokers.setFenced(record.value.id, true);
      case 'UnfenceBrokerRecord':
        return this.brokers.setFenced(record.value.id, false);
      case 'TopicRecord':
        return this.topics.applyTopic(record.value);
      case 'PartitionRecord':
        return this.topics.applyPartition(record.value);
      case 'PartitionChangeRecord':
        return this.topics.applyPartitionChange(record.value);
      case 'ClearElrRecord':
        return this.topics.clearElr(record.value.topicName);
      case 'RemoveTopicRecord':
        return this.configs.topicRemoved(this.topics.applyRemove(record.value));
      case 'ConfigRecord':
        return this.configs.apply(record.value);
      case 'FeatureLevelRecord':
        return this.features.apply(record.value);
      case 'ProducerIdsRecord':
        this.#nextProducerId = record.value.nextProducerId;
        return;
      case 'AccessControlEntryRecord':
        this.acls = withAcl(this.acls, record.value);
        return;
      case 'RemoveAccessControlEntryRecord':
        this.acls = withoutAcl(this.acls, record.value.id);
        return;
      case 'NoOpRecord':
        return;
      case 'RegisterControllerRecord':
      case 'UnregisterControllerRecord':
      case 'UserScramCredentialRecord':
      case 'RemoveUserScramCredentialRecord':
      case 'DelegationTokenRecord':
      case 'RemoveDelegationTokenRecord':
      case 'ClientQuotaRecord':
      case 'ZkMigrationStateRecord':
        return this.keyed.apply(record);
      default:
        return assertNever(record);
    }
  }

  /** Returns the image after all applied records. Do not call `apply` afterwards: the image shares the data of this delta. */
  toImage(): MetadataImage {
    return {
      lastContainedOffset: this.#lastContainedOffset,
      features: this.features.toImage(),
      brokers: this.brokers.toImage(),
      topics: this.topics.toImage(),
      configs: this.configs.toImage(),
      acls: this.acls,
      nextProducerId: this.#nextProducerId,
      keyed: this.keyed.toImage(),
      transaction: this.#transaction,
    };
  }
}
