/**
 * Requests whose answers depend on the rights of the sender. When one is allowed, it changes nothing that another one sees: it only
 * validates, names an unknown member or another cluster, or uses a topic of its own.
 */
import { attribute } from '../../../../common/protocol/record-batch.ts';
import type { Fields } from '../../../support/messages/catalog.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';

/** The resources that rules refer to. All names begin with `shop-`. */
export interface Shop {
  readonly topicId: string;
  /** Topics that a probe may delete, by name and by id. */
  readonly doomed: readonly [{ readonly name: string }, { readonly name: string; readonly topicId: string }];
  /** A topic that does not exist, and that a probe may create. */
  readonly fresh: string;
}

export const names = {
  topic: 'shop-orders',
  missing: 'shop-missing',
  /** Has a committed offset, and no member. */
  group: 'shop-readers',
  /** Has a member with the consumer protocol. */
  liveGroup: 'shop-members',
  /** Share groups. The first has a member, and the second only state for the foreign topic. */
  shareGroup: 'shop-workers',
  idleShareGroup: 'shop-idle',
  /** Has an open transaction. */
  transaction: 'shop-payments',
  /** An existing topic that only the wildcard matches. */
  foreign: 'salaries',
} as const;

/** An API with an optional remark, its versions, and the fields that differ from their defaults. A version ignores fields that it lacks. */
export type Probe = readonly [title: string, versions: readonly number[], fields: Fields];

const { topic, missing, group, liveGroup, transaction, foreign } = names;
const topicResource = 2;
const brokerResource = 4;
const groupResource = 32;
const stranger = { producerId: 1_000_000, producerEpoch: 1 };
const partitionZero = [{ partitionIndex: 0 }];

function recordProbes({ topicId }: Shop): Probe[] {
  const plain = [{ index: 0, records: batchOf([record('a')]) }];
  const header = { ...stranger, baseSequence: 0, attributes: attribute.transactional };
  const transactional = [
    { name: topic, partitionData: [{ index: 0, records: batchOf([record('a')], header) }] },
  ];
  const produce = { acks: 1, timeoutMs: 5_000 };
  const fetch = {
    topics: [{ topic, topicId, partitions: [{ partition: 0, partitionMaxBytes: 1 }] }],
    maxBytes: 1,
  };
  return [
    ['Produce', [3, 13], { ...produce, topicData: [{ name: topic, topicId, partitionData: plain }] }],
    [
      'Produce, missing and foreign topic',
      [12],
      { ...produce, topicData: [missing, foreign].map((name) => ({ name, partitionData: plain })) },
    ],
    ['Produce, transactional', [9], { ...produce, transactionalId: transaction, topicData: transactional }],
    ['Produce, transactional without id', [9], { ...produce, topicData: transactional }],
    ['Fetch', [4, 18], fetch],
    ['Fetch, missing topic', [12], { topics: [{ topic: missing, partitions: [{ partition: 0 }] }] }],
    [
      'Fetch, as a replica',
      [12, 17],
      { ...fetch, replicaId: 7, replicaState: { replicaId: 7, replicaEpoch: 1 } },
    ],
    [
      'ListOffsets',
      [1, 11],
      { replicaId: -1, topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
    ],
    ['OffsetForLeaderEpoch', [4], { topics: [{ topic, partitions: [{ partition: 0 }] }] }],
    ['DescribeProducers', [0], { topics: [{ name: topic, partitionIndexes: [0] }] }],
    ['DeleteRecords', [2], { topics: [{ name: topic, partitions: partitionZero }], timeoutMs: 5_000 }],
  ];
}

function topicProbes({ topicId, doomed, fresh }: Shop): Probe[] {
  const operations = { includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true };
  const only = { allowAutoTopicCreation: false };
  const check = { validateOnly: true, timeoutMs: 5_000 };
  const resources = [
    ['topic', { resourceType: topicResource, resourceName: topic }],
    ['group', { resourceType: groupResource, resourceName: group }],
    ['broker', { resourceType: brokerResource, resourceName: '' }],
  ] as const;
  return [
    ['Metadata', [10, 13], { ...only, ...operations, topics: [{ name: topic }] }],
    ['Metadata, by id', [13], { ...only, topics: [{ name: null, topicId }] }],
    ['Metadata, missing topic', [13], { ...only, topics: [{ name: missing }] }],
    ['Metadata, auto-creation', [13], { topics: [{ name: fresh }] }],
    ['Metadata, all topics', [13], { ...only, topics: null }],
    ['DescribeTopicPartitions', [0], { topics: [{ name: topic }, { name: missing }] }],
    ['DescribeTopicPartitions, all topics', [0], { cursor: { topicName: topic, partitionIndex: 0 } }],
    [
      'CreateTopics',
      [2, 7],
      {
        ...check,
        topics: [missing, 'other'].map((name) => ({ name, numPartitions: 1, replicationFactor: 1 })),
      },
    ],
    ['CreatePartitions', [3], { ...check, topics: [{ name: topic, count: 2, assignments: null }] }],
    ['DeleteTopics', [5], { topicNames: [doomed[0].name], timeoutMs: 5_000 }],
    ['DeleteTopics, by id', [6], { topics: [{ topicId: doomed[1].topicId }], timeoutMs: 5_000 }],
    ['DeleteTopics, missing topic', [6], { topics: [{ name: missing }], timeoutMs: 5_000 }],
    ...resources.flatMap(([kind, resource]): Probe[] => [
      [
        `DescribeConfigs, ${kind}`,
        [4],
        { resources: [{ ...resource, configurationKeys: ['retention.ms'] }] },
      ],
      [`AlterConfigs, ${kind}`, [2], { validateOnly: true, resources: [resource] }],
      [`IncrementalAlterConfigs, ${kind}`, [1], { validateOnly: true, resources: [resource] }],
    ]),
  ];
}

function groupProbes({ topicId }: Shop): Probe[] {
  const member = { groupId: group, memberId: 'nobody' };
  const asked = { name: topic, partitionIndexes: [0] };
  const committed = [{ name: topic, topicId, partitions: partitionZero }];
  const described = { includeAuthorizedOperations: true };
  return [
    ['FindCoordinator, group', [0, 6], { key: group, coordinatorKeys: [group] }],
    [
      'FindCoordinator, transaction',
      [3, 6],
      { keyType: 1, key: transaction, coordinatorKeys: [transaction] },
    ],
    ['JoinGroup', [9], member],
    ['SyncGroup', [4], member],
    ['Heartbeat', [4], member],
    ['LeaveGroup', [2, 5], { ...member, members: [{ memberId: 'nobody' }] }],
    [
      'ConsumerGroupHeartbeat',
      [1],
      { ...member, groupId: liveGroup, memberEpoch: 5, subscribedTopicNames: [topic] },
    ],
    ['ConsumerGroupDescribe', [1], { ...described, groupIds: [liveGroup] }],
    ['DescribeGroups', [6], { ...described, groups: [group] }],
    ['ListGroups', [5], {}],
    ['DeleteGroups', [2], { groupsNames: [liveGroup] }],
    ['OffsetCommit', [2, 10], { ...member, generationIdOrMemberEpoch: 5, topics: committed }],
    [
      'OffsetFetch',
      [1, 7, 10],
      { groupId: group, topics: [asked], groups: [{ groupId: group, topics: [{ ...asked, topicId }] }] },
    ],
    [
      'OffsetFetch, all topics',
      [7, 9],
      { groupId: group, topics: null, groups: [{ groupId: group, topics: null }] },
    ],
    ['OffsetDelete', [0], { groupId: liveGroup, topics: [{ name: topic, partitions: partitionZero }] }],
  ];
}

const { shareGroup, idleShareGroup } = names;
const shareGroupProbes: readonly Probe[] = [
  [
    'ShareGroupHeartbeat',
    [1],
    { groupId: shareGroup, memberId: 'nobody', memberEpoch: 5, subscribedTopicNames: [topic] },
  ],
  ['ShareGroupDescribe', [1], { groupIds: [shareGroup], includeAuthorizedOperations: true }],
  [
    'DescribeShareGroupOffsets',
    [1],
    { groups: [{ groupId: shareGroup, topics: [{ topicName: topic, partitions: [0] }] }] },
  ],
  ['DescribeShareGroupOffsets, all topics', [1], { groups: [{ groupId: shareGroup, topics: null }] }],
  [
    'AlterShareGroupOffsets',
    [0],
    { groupId: idleShareGroup, topics: [{ topicName: topic, partitions: [{ partitionIndex: 9 }] }] },
  ],
  ['DeleteShareGroupOffsets', [0], { groupId: idleShareGroup, topics: [{ topicName: topic }] }],
];

function transactionProbes({ topicId }: Shop): Probe[] {
  const producer = { transactionalId: transaction, ...stranger };
  const topics = [topic, foreign].map((name) => ({ name, partitions: [0] }));
  return [
    ['InitProducerId, idempotent', [5], { transactionalId: null }],
    ['InitProducerId, transactional', [5], { transactionalId: transaction, transactionTimeoutMs: -1 }],
    [
      'AddPartitionsToTxn',
      [3],
      { v3AndBelowTransactionalId: transaction, v3AndBelowProducerId: 1_000_000, v3AndBelowTopics: topics },
    ],
    ['AddPartitionsToTxn, of a broker', [5], { transactions: [{ ...producer, verifyOnly: true, topics }] }],
    ['AddOffsetsToTxn', [4], { ...producer, groupId: group }],
    [
      'TxnOffsetCommit',
      [3, 6],
      { ...producer, groupId: group, topics: [{ name: topic, topicId, partitions: partitionZero }] },
    ],
    ['EndTxn', [5], producer],
    [
      'WriteTxnMarkers',
      [1],
      { markers: [{ ...stranger, topics: [{ name: missing, partitionIndexes: [0] }] }] },
    ],
    ['DescribeTransactions', [0], { transactionalIds: [transaction] }],
    ['ListTransactions', [2], {}],
  ];
}

const otherCluster = { clusterId: 'AAAAAAAAAAAAAAAAAAAABA' };
const noRule = {
  resourceTypeFilter: 1,
  patternTypeFilter: 1,
  principalFilter: 'User:nobody',
  operation: 1,
  permissionType: 1,
};
const quorum = { topics: [{ topicName: '__cluster_metadata', partitions: partitionZero }] };
const emptyName = {
  resourceType: 2,
  resourceName: '',
  principal: 'User:nobody',
  host: '*',
  operation: 3,
  permissionType: 3,
};

const clusterProbes: Probe[] = [
  ['DescribeCluster', [2], { includeClusterAuthorizedOperations: true }],
  ['DescribeAcls', [3], noRule],
  ['CreateAcls', [3], { creations: [emptyName] }],
  ['DeleteAcls', [3], { filters: [noRule] }],
  ['DescribeLogDirs', [5], { topics: [] }],
  ['ListConfigResources', [1], { resourceTypes: [brokerResource] }],
  ['ElectLeaders', [0, 2], { topicPartitions: [{ topic, partitions: [0] }] }],
  ['AlterPartitionReassignments', [1], {}],
  ['ListPartitionReassignments', [0], {}],
  [
    'UpdateFeatures',
    [2],
    { validateOnly: true, featureUpdates: [{ feature: 'unknown', maxVersionLevel: 1 }] },
  ],
  ['UnregisterBroker', [0], { brokerId: 99 }],
  ['DescribeQuorum', [2], quorum],
  ['AddRaftVoter', [0], { ...otherCluster, voterId: 99 }],
  ['RemoveRaftVoter', [0], { ...otherCluster, voterId: 99 }],
  ['DescribeClientQuotas', [1], {}],
  [
    'AlterClientQuotas',
    [1],
    { validateOnly: true, entries: [{ entity: [{ entityType: 'user', entityName: 'nobody' }] }] },
  ],
  ['DescribeUserScramCredentials', [0], { users: [] }],
  ['AlterUserScramCredentials', [0], { deletions: [{ name: 'nobody', mechanism: 1 }] }],
];

export const brokerProbes = (shop: Shop): Probe[] => [
  ...recordProbes(shop),
  ...topicProbes(shop),
  ...groupProbes(shop),
  ...shareGroupProbes,
  ...transactionProbes(shop),
  ...clusterProbes,
];

export const controllerProbes: readonly Probe[] = [
  ['DescribeCluster', [2], { endpointType: 2 }],
  ['DescribeAcls', [3], noRule],
  [
    'CreateTopics',
    [7],
    {
      validateOnly: true,
      timeoutMs: 5_000,
      topics: [{ name: missing, numPartitions: 1, replicationFactor: 1 }],
    },
  ],
  ['UnregisterController', [0], { controllerId: 99 }],
  ['Envelope', [0], {}],
  ['BrokerRegistration', [4], { ...otherCluster, brokerId: 99 }],
  ['BrokerHeartbeat', [1], { brokerId: 99 }],
  ['AlterPartition', [3], { brokerId: 99 }],
  ['AllocateProducerIds', [0], { brokerId: 99 }],
  ['AssignReplicasToDirs', [0], { brokerId: 99 }],
  ['Vote', [2], otherCluster],
  ['BeginQuorumEpoch', [1], otherCluster],
  ['EndQuorumEpoch', [1], otherCluster],
  ['Fetch', [17], otherCluster],
  ['FetchSnapshot', [1], otherCluster],
  ['UpdateRaftVoter', [0], otherCluster],
];
