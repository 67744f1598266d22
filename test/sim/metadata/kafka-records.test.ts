// Records that only nodes with Apache Kafka write. They survive snapshots and a replacement of the metadata, and transactions (KIP-868)
// have an effect only when they end.

import assert from 'node:assert/strict';
import test from 'node:test';
import { offset, type BrokerId, type TopicId, type Uuid } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { Controller } from '../../../broker/core/controller/controller.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import { emptyImage, imageRecords, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import { replaceImage } from '../../../broker/core/metadata/image-replacement.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { abortTransactionRecord } from '../../../common/protocol/generated/record/abort-transaction-record.ts';
import { accessControlEntryRecord } from '../../../common/protocol/generated/record/access-control-entry-record.ts';
import { beginTransactionRecord } from '../../../common/protocol/generated/record/begin-transaction-record.ts';
import { clearElrRecord } from '../../../common/protocol/generated/record/clear-elr-record.ts';
import {
  clientQuotaRecord,
  clientQuotaRecordEntity,
} from '../../../common/protocol/generated/record/client-quota-record.ts';
import { delegationTokenRecord } from '../../../common/protocol/generated/record/delegation-token-record.ts';
import { endTransactionRecord } from '../../../common/protocol/generated/record/end-transaction-record.ts';
import { partitionRecord } from '../../../common/protocol/generated/record/partition-record.ts';
import { registerBrokerRecord } from '../../../common/protocol/generated/record/register-broker-record.ts';
import { registerControllerRecord } from '../../../common/protocol/generated/record/register-controller-record.ts';
import { removeAccessControlEntryRecord } from '../../../common/protocol/generated/record/remove-access-control-entry-record.ts';
import { removeDelegationTokenRecord } from '../../../common/protocol/generated/record/remove-delegation-token-record.ts';
import { removeUserScramCredentialRecord } from '../../../common/protocol/generated/record/remove-user-scram-credential-record.ts';
import { topicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import { unregisterBrokerRecord } from '../../../common/protocol/generated/record/unregister-broker-record.ts';
import { unregisterControllerRecord } from '../../../common/protocol/generated/record/unregister-controller-record.ts';
import { userScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import { brokerOne, contentOf, registration, replayed, throughSnapshot } from './images.ts';

const id = 'idOfAnAccessRuleAAAAAA' as Uuid;
const topicId = 'idOfATopicAAAAAAAAAAAA' as TopicId;
const quota = (client: string | null, fields: object = {}): MetadataRecord => ({
  type: 'ClientQuotaRecord',
  value: clientQuotaRecord({
    key: 'producer_byte_rate',
    value: 1_000,
    entity: [clientQuotaRecordEntity({ entityType: 'client-id', entityName: client })],
    ...fields,
  }),
});

/** Pairs of a record and the one that removes it. */
const pairs: readonly (readonly [MetadataRecord, MetadataRecord])[] = [
  [
    {
      type: 'RegisterBrokerRecord',
      value: registerBrokerRecord({ brokerId: 4, logDirs: [id], cordonedLogDirs: [id] }),
    },
    { type: 'UnregisterBrokerRecord', value: unregisterBrokerRecord({ brokerId: 4 }) },
  ],
  [
    { type: 'AccessControlEntryRecord', value: accessControlEntryRecord({ id, principal: 'User:ada' }) },
    { type: 'RemoveAccessControlEntryRecord', value: removeAccessControlEntryRecord({ id }) },
  ],
  [
    {
      type: 'UserScramCredentialRecord',
      value: userScramCredentialRecord({ name: 'ada', mechanism: 1, iterations: 4096 }),
    },
    {
      type: 'RemoveUserScramCredentialRecord',
      value: removeUserScramCredentialRecord({ name: 'ada', mechanism: 1 }),
    },
  ],
  [
    { type: 'DelegationTokenRecord', value: delegationTokenRecord({ tokenId: 't', owner: 'User:ada' }) },
    { type: 'RemoveDelegationTokenRecord', value: removeDelegationTokenRecord({ tokenId: 't' }) },
  ],
  [quota('app'), quota('app', { remove: true })],
  [quota(null), quota(null, { remove: true })],
  [
    { type: 'RegisterControllerRecord', value: registerControllerRecord({ controllerId: 3 }) },
    { type: 'UnregisterControllerRecord', value: unregisterControllerRecord({ controllerId: 3 }) },
  ],
];
const additions = pairs.map(([addition]) => addition);

test('records of Apache Kafka are in the next snapshot, until they are removed', () => {
  const image = replayed([...additions, ...additions]);
  assert.deepEqual([...imageRecords(image)], additions);
  assert.deepEqual(contentOf(throughSnapshot(image)), contentOf(image));
  const removals = pairs.map(([, removal]) => removal);
  assert.deepEqual([...imageRecords(replayed([...additions, ...removals]))], []);
});

test('a snapshot of the leader replaces them', () => {
  const [first, ...others] = additions;
  const delta = replaceImage(replayed(others), [first!], offset(99));
  assert.deepEqual([...imageRecords(delta.toImage())], [first]);
});

const begin: MetadataRecord = { type: 'BeginTransactionRecord', value: beginTransactionRecord() };
const end: MetadataRecord = { type: 'EndTransactionRecord', value: endTransactionRecord() };
const abort: MetadataRecord = { type: 'AbortTransactionRecord', value: abortTransactionRecord() };

/** Applies each record in a delta of its own. */
function applyEach(records: readonly MetadataRecord[]): MetadataImage {
  let image = emptyImage;
  for (const [index, record] of records.entries()) {
    const delta = new MetadataDelta(image);
    delta.apply(record, offset(index));
    image = delta.toImage();
  }
  return image;
}

test('the records of a transaction take effect together when it ends, and never when it is aborted', () => {
  assert.deepEqual([...imageRecords(applyEach([begin, ...additions]))], []);
  assert.deepEqual([...imageRecords(applyEach([begin, ...additions, end]))], additions);
  assert.deepEqual([...imageRecords(applyEach([begin, ...additions, abort, quota('b')]))], [quota('b')]);
});

test('a new controller aborts the transaction of its predecessor before its first change', () => {
  const image = applyEach([begin, ...additions]);
  const controller = new Controller({ brokerId: brokerOne, staticConfigs: new Map() }, image);
  const { name, command } = registration(new Prng(1));
  const { records } = controller.decide(name, command, 0 as never, offset(100));
  assert.deepEqual([records[0], records[1]?.type], [abort, 'RegisterBrokerRecord']);
  for (const [index, record] of records.entries()) controller.apply(record, offset(100 + index));
  const after = controller.takeUpdate().image;
  assert.equal(after.brokers.get(brokerOne)?.epoch, 101);
  assert.equal(after.keyed.size, 0);
});

test('ClearElrRecord removes the eligible leaders of one topic, or of all', () => {
  const topic = (name: string): MetadataRecord[] => {
    const own = `${name}${topicId.slice(name.length)}` as TopicId;
    const value = partitionRecord({ partitionId: 0, topicId: own, replicas: [1, 2], isr: [1], leader: 1 });
    return [
      { type: 'TopicRecord', value: topicRecord({ name, topicId: own }) },
      { type: 'PartitionRecord', value: { ...value, eligibleLeaderReplicas: [2], lastKnownElr: [2] } },
    ];
  };
  const before = [...topic('a'), ...topic('b')];
  const elrAfter = (topicName: string): (readonly BrokerId[])[] => {
    const image = replayed([...before, { type: 'ClearElrRecord', value: clearElrRecord({ topicName }) }]);
    return ['a', 'b'].map(
      (name) => image.topics.visibleByName.get(name)!.partitions[0]!.eligibleLeaderReplicas,
    );
  };
  assert.deepEqual(elrAfter('a'), [[], [2]]);
  assert.deepEqual(elrAfter(''), [[], []]);
});
