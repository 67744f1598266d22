// Which brokers may stop, one row each. The brokers 1 to 4 are registered, 1 to 3 vote, and min.insync.replicas is 2.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { partitionId, type TopicId, type Uuid } from '../../../common/base/brand.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import {
  partitionRecord,
  type PartitionRecord,
} from '../../../common/protocol/generated/record/partition-record.ts';
import { registerBrokerRecord } from '../../../common/protocol/generated/record/register-broker-record.ts';
import { topicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import {
  type ClusterState,
  type KnownSickness,
  lossesWithout,
  missingParts,
  waitHelps,
} from './availability.ts';
import { MetadataDelta } from './delta.ts';
import { emptyImage } from './image.ts';

interface Situation {
  readonly partitions?: readonly Partial<PartitionRecord>[];
  readonly fenced?: readonly number[];
  readonly hasLeader?: boolean;
  readonly findings?: readonly KnownSickness[];
}

const sick = (broker: number, cause: string, ...peers: number[]): KnownSickness => ({
  broker,
  cause,
  peers,
  isDemoted: false,
});
const badLink = { findings: [sick(3, 'bad-link', 1), sick(1, 'bad-link', 3)] };

function clusterOf({
  partitions = [{}],
  fenced = [],
  hasLeader = true,
  findings = [],
}: Situation): ClusterState {
  const delta = new MetadataDelta(emptyImage);
  const at = emptyImage.lastContainedOffset;
  for (const brokerId of [1, 2, 3, 4]) {
    const value = registerBrokerRecord({ brokerId, fenced: fenced.includes(brokerId) });
    delta.apply({ type: 'RegisterBrokerRecord', value }, at);
  }
  const topicId = 'orders' as Uuid as TopicId;
  delta.apply({ type: 'TopicRecord', value: topicRecord({ name: 'orders', topicId }) }, at);
  for (const [index, partition] of partitions.entries()) {
    const full = { replicas: [1, 2, 3], isr: [1, 2, 3], leader: 1, directories: [zeroUuid], ...partition };
    const value = partitionRecord({ topicId, partitionId: partitionId(index), ...full });
    delta.apply({ type: 'PartitionRecord', value }, at);
  }
  return {
    image: delta.toImage(),
    findings,
    minInsyncReplicas: () => 2,
    quorum: { hasLeader, voters: [1, 2, 3].map((id) => ({ id, isRunning: !fenced.includes(id) })) },
  };
}

type Found = Readonly<Record<string, readonly string[]>>;
const found = (problems: ReturnType<typeof missingParts>): Found =>
  Object.fromEntries(problems.map(({ kind, names }) => [kind, names]));

const stops: Readonly<Record<string, [stopped: readonly number[], situation: Situation, problems: Found]>> = {
  'one of three replicas may stop': [[2], {}, {}],
  'a healthy broker may not stop beside a sick one that is still in sync': [
    [2],
    { findings: [sick(3, 'stalled-disk')] },
    { 'quorum-majority': ['2', '3'], 'under-min-isr': ['orders-0'] },
  ],
  'a sick broker may stop': [[3], { findings: [sick(3, 'stalled-disk')] }, {}],
  'a broker may not stop if the two others have a bad link': [
    [2],
    badLink,
    { 'quorum-majority': ['2', '3'], 'under-min-isr': ['orders-0'] },
  ],
  'one end of a bad link may stop': [[1], badLink, {}],
  'a wrong clock keeps no broker from stopping': [[2], { findings: [sick(3, 'wrong-clock')] }, {}],
  'two replicas and voters may not stop': [
    [2, 3],
    {},
    { 'quorum-majority': ['2', '3'], 'under-min-isr': ['orders-0'] },
  ],
  'a second broker may not stop while one is missing': [
    [2],
    { fenced: [3], partitions: [{ isr: [1, 2] }] },
    { 'quorum-majority': ['2', '3'], 'under-min-isr': ['orders-0'] },
  ],
  'a replica that is not in sync may not be the only other one': [
    [1],
    { partitions: [{ isr: [1] }, {}] },
    { 'offline-partitions': ['orders-0'] },
  ],
  'an eligible replica can lead, but the ISR is too small': [
    [1],
    { partitions: [{ isr: [1], eligibleLeaderReplicas: [2] }] },
    { 'under-min-isr': ['orders-0'] },
  ],
  'the only replica may not stop': [
    [4],
    { partitions: [{ replicas: [4], isr: [4], leader: 4 }] },
    { 'offline-partitions': ['orders-0'] },
  ],
  'a broker without replicas and vote may stop': [[4], {}, {}],
  'a partition that is already offline does not count': [[2], { partitions: [{ isr: [], leader: -1 }] }, {}],
  'without a leader of the quorum, nothing is certain': [
    [4],
    { hasLeader: false },
    { 'no-quorum-leader': ['metadata'] },
  ],
  'an unknown broker is reported': [[7], {}, { 'unknown-broker': ['7'] }],
};

for (const [title, [stopped, situation, problems]] of Object.entries(stops))
  test(title, () => {
    assert.deepEqual(found(lossesWithout(new Set(stopped), clusterOf(situation))), problems);
  });

const waits: Readonly<Record<string, [stopped: readonly number[], situation: Situation, helps: boolean]>> = {
  'nothing would be lost': [[2], {}, false],
  'the only replica is never replaced': [
    [4],
    { partitions: [{ replicas: [4], isr: [4], leader: 4 }] },
    false,
  ],
  'two replicas are too few for two in sync': [
    [1],
    { partitions: [{ replicas: [1, 2], isr: [1, 2] }] },
    false,
  ],
  'a replica can catch up': [[1], { partitions: [{ replicas: [1, 2], isr: [1] }] }, true],
  'a broker can return': [[2], { fenced: [3], partitions: [{ isr: [1, 2] }] }, true],
  'a leader of the quorum can be elected': [[4], { hasLeader: false }, true],
};

for (const [title, [stopped, situation, helps]] of Object.entries(waits))
  test(`before a stop, waiting ${helps ? 'helps' : 'does not help'}: ${title}`, () => {
    assert.equal(waitHelps(new Set(stopped), clusterOf(situation)), helps);
  });

test('a cluster has recovered when all replicas are in sync and all voters run', () => {
  assert.deepEqual(missingParts(clusterOf({})), []);
  const moving = { replicas: [1, 2, 3, 4], addingReplicas: [4], isr: [1, 2, 3] };
  const partitions = [{ isr: [], leader: -1 }, { isr: [1, 2] }, moving];
  assert.deepEqual(found(missingParts(clusterOf({ partitions, fenced: [3] }))), {
    'missing-voters': ['3'],
    'offline-partitions': ['orders-0'],
    'under-replicated': ['orders-1'],
  });
});

test('at most 20 partitions are named, and all are counted', () => {
  const partitions = Array.from({ length: 50 }, () => ({ isr: [1] }));
  const [problem] = missingParts(clusterOf({ partitions }));
  assert.equal(problem!.count, 50);
  assert.equal(problem!.names.length, 20);
});

test('a demoted voter is missing, also if the metadata does not show its demotion', () => {
  const findings = [{ ...sick(3, 'stalled-disk'), isDemoted: true }];
  assert.deepEqual(found(missingParts(clusterOf({ findings }))), { 'missing-voters': ['3'] });
});
