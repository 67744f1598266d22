// The guard of each API, by its name. With an authorizer, a route without an entry here stops the start of the broker, and
// test/sim/access/coverage.test.ts fails.

import * as cluster from './cluster-guards.ts';
import * as groups from './group-guards.ts';
import { type Guard, onCluster, onGroup, onTransaction, open } from './guard.ts';
import * as records from './record-guards.ts';
import * as topics from './topic-guards.ts';
import * as transactions from './transaction-guards.ts';

/** Each guard has the types of its own API. */
export type GuardTable = Readonly<Partial<Record<string, (request: never, call: never) => unknown>>>;

const betweenNodes: Guard<object, object> = onCluster('ClusterAction');

/** APIs that the listeners of brokers and of controllers serve. */
const common: GuardTable = {
  ApiVersions: open,
  SaslHandshake: open,
  SaslAuthenticate: open,

  CreateTopics: topics.createTopics,
  CreatePartitions: topics.createPartitions,
  FoldPartitions: topics.foldPartitions,
  DeleteTopics: topics.deleteTopics,
  AlterConfigs: topics.alterConfigs,
  IncrementalAlterConfigs: topics.alterConfigs,

  CreateAcls: cluster.createAcls,
  DeleteAcls: cluster.deleteAcls,
  DescribeAcls: onCluster('Describe'),
  AlterUserScramCredentials: cluster.alterUserScramCredentials,
  DescribeUserScramCredentials: onCluster('Describe'),
  AlterClientQuotas: cluster.alterClientQuotas,
  DescribeClientQuotas: onCluster('DescribeConfigs'),
  AlterPartitionReassignments: cluster.alterPartitionReassignments,
  ListPartitionReassignments: onCluster('Describe'),
  ElectLeaders: cluster.electLeaders,
  UpdateFeatures: cluster.updateFeatures,
  UnregisterBroker: cluster.clusterChange(({ brokerId }: { brokerId: number }) => `broker ${brokerId}`),
  UnregisterController: cluster.clusterChange(
    ({ controllerId }: { controllerId: number }) => `controller ${controllerId}`,
  ),
  AddRaftVoter: cluster.clusterChange(({ voterId }: { voterId: number }) => `voter ${voterId}`),
  RemoveRaftVoter: cluster.clusterChange(({ voterId }: { voterId: number }) => `voter ${voterId}`),
  DescribeQuorum: onCluster('Describe'),
};

export const brokerGuards: GuardTable = {
  ...common,
  // The handlers of these three check rights themselves, while they select topics and authorized operations.
  Metadata: open,
  DescribeTopicPartitions: open,
  DescribeCluster: open,
  DescribeConfigs: topics.describeConfigs,
  ListConfigResources: onCluster('DescribeConfigs'),
  DescribeLogDirs: onCluster('Describe'),
  AlterReplicaLogDirs: onCluster('Alter'),

  Produce: records.produce,
  Fetch: records.fetch,
  ListOffsets: records.listOffsets,
  OffsetForLeaderEpoch: records.offsetForLeaderEpoch,
  DescribeProducers: records.describeProducers,
  DeleteRecords: records.deleteRecords,

  FindCoordinator: groups.findCoordinator,
  JoinGroup: onGroup('Read'),
  SyncGroup: onGroup('Read'),
  Heartbeat: onGroup('Read'),
  LeaveGroup: onGroup('Read'),
  ConsumerGroupHeartbeat: groups.consumerGroupHeartbeat,
  ConsumerGroupDescribe: groups.consumerGroupDescribe,
  DescribeGroups: groups.describeGroups,
  ListGroups: groups.listGroups,
  DeleteGroups: groups.deleteGroups,
  OffsetCommit: groups.offsetCommit,
  OffsetFetch: groups.offsetFetch,
  OffsetDelete: groups.offsetDelete,

  InitProducerId: transactions.initProducerId,
  AddPartitionsToTxn: transactions.addPartitionsToTxn,
  AddOffsetsToTxn: transactions.addOffsetsToTxn,
  TxnOffsetCommit: transactions.txnOffsetCommit,
  EndTxn: onTransaction(),
  WriteTxnMarkers: transactions.writeTxnMarkers,
  DescribeTransactions: transactions.describeTransactions,
  ListTransactions: transactions.listTransactions,

  AnnounceChanges: betweenNodes,
  DescribeBacklogs: betweenNodes,
  DescribeCompaction: betweenNodes,
  FindUnreadRecords: betweenNodes,
  DescribeTopicReaders: groups.describeTopicReaders,
  DescribeGroupRetention: groups.describeGroupRetention,

  DescribeFolds: topics.describeFolds,
  AppendFolded: betweenNodes,
  FetchFolded: betweenNodes,
  ReturnProducers: betweenNodes,
  SurveyFold: betweenNodes,
};

export const controllerGuards: GuardTable = {
  ...common,
  DescribeCluster: onCluster('Alter'),
  // The request inside passes its own guard, with the principal and the address of the client.
  Envelope: betweenNodes,
  BrokerRegistration: betweenNodes,
  BrokerHeartbeat: betweenNodes,
  ControllerRegistration: betweenNodes,
  AlterPartition: betweenNodes,
  AssignReplicasToDirs: betweenNodes,
  AllocateProducerIds: betweenNodes,
  Vote: betweenNodes,
  BeginQuorumEpoch: betweenNodes,
  EndQuorumEpoch: betweenNodes,
  Fetch: betweenNodes,
  FetchSnapshot: betweenNodes,
  UpdateRaftVoter: betweenNodes,
  DescribeNode: betweenNodes,
};
