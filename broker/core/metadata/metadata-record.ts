// Records of the metadata log. They are Kafka's own record types, in the same frame as in its `__cluster_metadata` topic:
//
//   frame version (uvarint, 1) | record type (uvarint) | record version (uvarint) | the record
//
// So Kafka's tools can read our log. An unknown record type or version stops the start-up, because a broker that skips a record
// would have different metadata. Records are written in their latest version.

import { Reader } from '../../../common/protocol/reader.ts';
import type { RecordSchema } from '../../../common/protocol/schema.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import type { Writer } from '../../../common/protocol/writer.ts';
import {
  abortTransactionRecordSchema,
  type AbortTransactionRecord,
} from '../../../common/protocol/generated/record/abort-transaction-record.ts';
import {
  accessControlEntryRecordSchema,
  type AccessControlEntryRecord,
} from '../../../common/protocol/generated/record/access-control-entry-record.ts';
import {
  beginTransactionRecordSchema,
  type BeginTransactionRecord,
} from '../../../common/protocol/generated/record/begin-transaction-record.ts';
import {
  brokerRegistrationChangeRecordSchema,
  type BrokerRegistrationChangeRecord,
} from '../../../common/protocol/generated/record/broker-registration-change-record.ts';
import {
  clearElrRecordSchema,
  type ClearElrRecord,
} from '../../../common/protocol/generated/record/clear-elr-record.ts';
import {
  clientQuotaRecordSchema,
  type ClientQuotaRecord,
} from '../../../common/protocol/generated/record/client-quota-record.ts';
import {
  configRecordSchema,
  type ConfigRecord,
} from '../../../common/protocol/generated/record/config-record.ts';
import {
  delegationTokenRecordSchema,
  type DelegationTokenRecord,
} from '../../../common/protocol/generated/record/delegation-token-record.ts';
import {
  endTransactionRecordSchema,
  type EndTransactionRecord,
} from '../../../common/protocol/generated/record/end-transaction-record.ts';
import {
  featureLevelRecordSchema,
  type FeatureLevelRecord,
} from '../../../common/protocol/generated/record/feature-level-record.ts';
import {
  fenceBrokerRecordSchema,
  type FenceBrokerRecord,
} from '../../../common/protocol/generated/record/fence-broker-record.ts';
import { noOpRecordSchema, type NoOpRecord } from '../../../common/protocol/generated/record/no-op-record.ts';
import {
  partitionChangeRecordSchema,
  type PartitionChangeRecord,
} from '../../../common/protocol/generated/record/partition-change-record.ts';
import {
  partitionRecordSchema,
  type PartitionRecord,
} from '../../../common/protocol/generated/record/partition-record.ts';
import {
  producerIdsRecordSchema,
  type ProducerIdsRecord,
} from '../../../common/protocol/generated/record/producer-ids-record.ts';
import {
  registerBrokerRecordSchema,
  type RegisterBrokerRecord,
} from '../../../common/protocol/generated/record/register-broker-record.ts';
import {
  registerControllerRecordSchema,
  type RegisterControllerRecord,
} from '../../../common/protocol/generated/record/register-controller-record.ts';
import {
  removeAccessControlEntryRecordSchema,
  type RemoveAccessControlEntryRecord,
} from '../../../common/protocol/generated/record/remove-access-control-entry-record.ts';
import {
  removeDelegationTokenRecordSchema,
  type RemoveDelegationTokenRecord,
} from '../../../common/protocol/generated/record/remove-delegation-token-record.ts';
import {
  removeTopicRecordSchema,
  type RemoveTopicRecord,
} from '../../../common/protocol/generated/record/remove-topic-record.ts';
import {
  removeUserScramCredentialRecordSchema,
  type RemoveUserScramCredentialRecord,
} from '../../../common/protocol/generated/record/remove-user-scram-credential-record.ts';
import {
  topicRecordSchema,
  type TopicRecord,
} from '../../../common/protocol/generated/record/topic-record.ts';
import {
  unfenceBrokerRecordSchema,
  type UnfenceBrokerRecord,
} from '../../../common/protocol/generated/record/unfence-broker-record.ts';
import {
  unregisterBrokerRecordSchema,
  type UnregisterBrokerRecord,
} from '../../../common/protocol/generated/record/unregister-broker-record.ts';
import {
  unregisterControllerRecordSchema,
  type UnregisterControllerRecord,
} from '../../../common/protocol/generated/record/unregister-controller-record.ts';
import {
  userScramCredentialRecordSchema,
  type UserScramCredentialRecord,
} from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import {
  zkMigrationStateRecordSchema,
  type ZkMigrationStateRecord,
} from '../../../common/protocol/generated/record/zk-migration-state-record.ts';

export type MetadataRecord =
  | { readonly type: 'RegisterBrokerRecord'; readonly value: RegisterBrokerRecord }
  | { readonly type: 'UnregisterBrokerRecord'; readonly value: UnregisterBrokerRecord }
  | { readonly type: 'BrokerRegistrationChangeRecord'; readonly value: BrokerRegistrationChangeRecord }
  | { readonly type: 'FenceBrokerRecord'; readonly value: FenceBrokerRecord }
  | { readonly type: 'UnfenceBrokerRecord'; readonly value: UnfenceBrokerRecord }
  | { readonly type: 'RegisterControllerRecord'; readonly value: RegisterControllerRecord }
  | { readonly type: 'UnregisterControllerRecord'; readonly value: UnregisterControllerRecord }
  | { readonly type: 'TopicRecord'; readonly value: TopicRecord }
  | { readonly type: 'PartitionRecord'; readonly value: PartitionRecord }
  | { readonly type: 'PartitionChangeRecord'; readonly value: PartitionChangeRecord }
  | { readonly type: 'ClearElrRecord'; readonly value: ClearElrRecord }
  | { readonly type: 'RemoveTopicRecord'; readonly value: RemoveTopicRecord }
  | { readonly type: 'ConfigRecord'; readonly value: ConfigRecord }
  | { readonly type: 'FeatureLevelRecord'; readonly value: FeatureLevelRecord }
  | { readonly type: 'ProducerIdsRecord'; readonly value: ProducerIdsRecord }
  | { readonly type: 'AccessControlEntryRecord'; readonly value: AccessControlEntryRecord }
  | { readonly type: 'RemoveAccessControlEntryRecord'; readonly value: RemoveAccessControlEntryRecord }
  | { readonly type: 'UserScramCredentialRecord'; readonly value: UserScramCredentialRecord }
  | { readonly type: 'RemoveUserScramCredentialRecord'; readonly value: RemoveUserScramCredentialRecord }
  | { readonly type: 'ClientQuotaRecord'; readonly value: ClientQuotaRecord }
  | { readonly type: 'DelegationTokenRecord'; readonly value: DelegationTokenRecord }
  | { readonly type: 'RemoveDelegationTokenRecord'; readonly value: RemoveDelegationTokenRecord }
  | { readonly type: 'ZkMigrationStateRecord'; readonly value: ZkMigrationStateRecord }
  | { readonly type: 'BeginTransactionRecord'; readonly value: BeginTransactionRecord }
  | { readonly type: 'EndTransactionRecord'; readonly value: EndTransactionRecord }
  | { readonly type: 'AbortTransactionRecord'; readonly value: AbortTransactionRecord }
  | { readonly type: 'NoOpRecord'; readonly value: NoOpRecord };

/** A record with an effect of its own. The others only begin and end transactions (KIP-868). */
export type EffectiveRecord = Exclude<
  MetadataRecord,
  { readonly type: 'BeginTransactionRecord' | 'EndTransactionRecord' | 'AbortTransactionRecord' }
>;

type Schema = RecordSchema<MetadataRecord['value']>;

// `RecordSchema<object>` is safe here: each schema gets only values of its own record type.
const schemas: Readonly<Record<MetadataRecord['type'], RecordSchema<object>>> = {
  RegisterBrokerRecord: registerBrokerRecordSchema,
  UnregisterBrokerRecord: unregisterBrokerRecordSchema,
  BrokerRegistrationChangeRecord: brokerRegistrationChangeRecordSchema,
  FenceBrokerRecord: fenceBrokerRecordSchema,
  UnfenceBrokerRecord: unfenceBrokerRecordSchema,
  RegisterControllerRecord: registerControllerRecordSchema,
  UnregisterControllerRecord: unregisterControllerRecordSchema,
  TopicRecord: topicRecordSchema,
  PartitionRecord: partitionRecordSchema,
  PartitionChangeRecord: partitionChangeRecordSchema,
  ClearElrRecord: clearElrRecordSchema,
  RemoveTopicRecord: removeTopicRecordSchema,
  ConfigRecord: configRecordSchema,
  FeatureLevelRecord: featureLevelRecordSchema,
  ProducerIdsRecord: producerIdsRecordSchema,
  AccessControlEntryRecord: accessControlEntryRecordSchema,
  RemoveAccessControlEntryRecord: removeAccessControlEntryRecordSchema,
  UserScramCredentialRecord: userScramCredentialRecordSchema,
  RemoveUserScramCredentialRecord: removeUserScramCredentialRecordSchema,
  ClientQuotaRecord: clientQuotaRecordSchema,
  DelegationTokenRecord: delegationTokenRecordSchema,
  RemoveDelegationTokenRecord: removeDelegationTokenRecordSchema,
  ZkMigrationStateRecord: zkMigrationStateRecordSchema,
  BeginTransactionRecord: beginTransactionRecordSchema,
  EndTransactionRecord: endTransactionRecordSchema,
  AbortTransactionRecord: abortTransactionRecordSchema,
  NoOpRecord: noOpRecordSchema,
};

const byTypeId = new Map<number, Schema>(
  Object.values(schemas).map((schema) => [schema.typeId ?? -1, schema as Schema]),
);

const frameVersion = 1;

export function writeMetadataRecord(writer: Writer, record: MetadataRecord): void {
  const schema = schemas[record.type];
  writer.uvarint(frameVersion);
  writer.uvarint(schema.typeId ?? 0);
  writer.uvarint(schema.maxVersion);
  schema.write(writer, record.value, schema.maxVersion);
}

/** Throws ProtocolError for an unknown frame version, record type or record version, and for surplus bytes. */
export function readMetadataRecord(bytes: Uint8Array): MetadataRecord {
  // The byte fields of a record, such as the keys of a credential, stay in the image. They must not keep a large buffer alive.
  const reader = new Reader(
    bytes[1] === userScramCredentialRecordSchema.typeId ? new Uint8Array(bytes) : bytes,
  );
  const frame = reader.uvarint();
  if (frame !== frameVersion) throw new ProtocolError(`metadata frame version ${frame} is not known`);
  const typeId = reader.uvarint();
  const schema = byTypeId.get(typeId);
  if (schema === undefined) throw new ProtocolError(`metadata record type ${typeId} is not known`);
  const version = reader.uvarint();
  if (version < schema.minVersion || version > schema.maxVersion) {
    throw new ProtocolError(`version ${version} of ${schema.name} is not known`);
  }
  const value = schema.read(reader, version);
  if (reader.remaining > 0) throw new ProtocolError(`${reader.remaining} bytes follow a ${schema.name}`);
  return { type: schema.name, value } as MetadataRecord;
}
