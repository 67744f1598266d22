/** The sentence about health for each kind of problem. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import type { MoveProgress } from '../../api/overview.ts';
import type { SampledDisk, SampledTopic } from '../sampler/snapshot.ts';
import { healthOf } from './health.ts';
import type { BrokerProblem } from '../../../common/admin-api/broker-problem.ts';
import type { OneDiskTopics } from '../../../common/admin-api/one-disk-topics.ts';

const runbook = readFileSync(new URL('../../../docs/operate/runbook.md', import.meta.url), 'utf8');

interface Situation {
  readonly down?: number[];
  readonly leader?: number;
  readonly replicas?: number[];
  readonly isr?: number[];
  readonly disk?: Partial<SampledDisk>;
  readonly brokerProblems?: BrokerProblem[];
  readonly oneDiskTopics?: OneDiskTopics;
  readonly adding?: number[];
  readonly quorum?: 'no-leader' | 'unknown';
}

function healthIn({
  down = [],
  leader = 1,
  replicas = [1, 2],
  isr = replicas,
  disk,
  adding = [],
  brokerProblems,
  oneDiskTopics,
  quorum = 'unknown',
}: Situation) {
  const disks = [{ path: '/', isOffline: false, totalBytes: 1e10, usableBytes: 5e9, logBytes: 0, ...disk }];
  const topic = {
    name: 't',
    partitions: [{ partition: 0, leader, replicas, isr }],
  } as unknown as SampledTopic;
  const source = {
    brokers: [1, 2, 3].map((id) => ({ id, host: '', port: 0, rack: null, disks: id === 1 ? disks : [] })),
    silent: down.map((brokerId) => ({ brokerId, reason: '' })),
    topics: new Map([['t', topic]]),
  };
  return healthOf(source, {
    brokerProblems,
    oneDiskTopics,
    quorum: { state: quorum },
    moves: [{ topic: 't', partition: 0, adding } as MoveProgress],
  });
}

const well = 'The cluster is healthy: all 3 brokers answer, and all partitions are in sync.';
const cases: readonly (readonly [Situation, string, string])[] = [
  [{}, 'healthy', well],
  [{ isr: [1], adding: [2] }, 'healthy', well],
  [{ isr: [1] }, 'warning', '1 partition is under-replicated, because broker 2 is not in sync.'],
  [
    { replicas: [1] },
    'warning',
    '1 partition has only one copy, so the loss of one disk would lose records.',
  ],
  [{ oneDiskTopics: { count: 0, names: [] } }, 'healthy', well],
  [
    { replicas: [1, 2, 3], oneDiskTopics: { count: 1, names: ['t'] } },
    'warning',
    '1 replicated topic can acknowledge a write from one disk, because min.insync.replicas is 1.',
  ],
  [{ down: [3] }, 'warning', 'Broker 3 does not answer.'],
  [
    { down: [1, 2], leader: -1 },
    'critical',
    '1 partition has no leader, because brokers 1 and 2 do not answer.',
  ],
  [
    { down: [2, 3], quorum: 'no-leader' },
    'critical',
    'The metadata quorum has no leader, because brokers 2 and 3 do not answer.',
  ],
  [
    { disk: { isOffline: true }, isr: [2] },
    'critical',
    'A disk of broker 1 has failed, and takes no writes.',
  ],
  [{ disk: { usableBytes: 1e6 } }, 'critical', 'A disk of broker 1 is full.'],
  [{ disk: { usableBytes: 9e8 } }, 'warning', 'A disk of broker 1 is more than 90% full.'],
];

test('the most urgent problem is the summary, and each names a section that the runbook has', () => {
  for (const [situation, state, summary] of cases) {
    const health = healthIn(situation);
    assert.deepEqual([health.state, health.summary], [state, summary]);
    for (const { runbookSection } of health.findings)
      assert.ok(runbook.includes(`# ${runbookSection}\n`), runbookSection);
  }
});

test('all topics that can acknowledge from one disk count, although the broker names only some', () => {
  const oneDiskTopics = { count: 5_000, names: ['deleted', 't'] };
  const [finding] = healthIn({ replicas: [1, 2, 3], oneDiskTopics }).findings;
  assert.deepEqual([finding!.topics!.map(({ topic }) => topic), finding!.topicCount], [['t'], 5_000]);
  assert.match(finding!.nextStep, /`caudal topic alter TOPIC --config min.insync.replicas=2`/);
});

test('without a quorum, a partition whose leader does not answer counts as offline', () => {
  const { findings } = healthIn({ down: [1, 3], quorum: 'no-leader' });
  assert.deepEqual(
    findings.slice(1).map(({ summary }) => summary),
    ['1 partition has no leader, because broker 1 does not answer.'],
  );
});

test('a sick broker is named before the replicas that it leaves out of sync', () => {
  const slow = {
    broker: 2,
    cause: 'slow-disk',
    isDemoted: true,
    forMs: 0,
    message: 'Slow.',
    detail: 'Very.',
  };
  const { summary, findings } = healthIn({ isr: [1], brokerProblems: [slow] });
  assert.equal(summary, 'Slow. Very.');
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['broker-sick', 'under-replicated'],
  );
  assert.ok(runbook.includes(`# ${findings[0]!.runbookSection}\n`));
});
