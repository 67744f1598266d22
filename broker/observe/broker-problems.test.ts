// The sentences for the findings of the active controller.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerProblemText } from '../../common/admin-api/broker-problem.ts';
import { brokerId } from '../../common/base/brand.ts';
import type { HealthFinding } from '../core/health/health-verdict.ts';
import { brokerProblemOf } from './broker-problems.ts';

const slow: HealthFinding = {
  broker: brokerId(2),
  cause: 'slow-disk',
  outcome: 'demoted',
  forMs: 0,
  measuredMs: 300.4,
  usualMs: 3,
  peers: [],
};

const sentences: Readonly<Record<string, Partial<HealthFinding>>> = {
  'has a slow disk, and is demoted. A sync takes 300 ms, and 3 ms on the other brokers.': {},
  'had a slow disk. It stays demoted until it has been healthy for some time.': { outcome: 'recovering' },
  'has a stalled disk. It is not demoted, because partitions need its replicas. Other partitions may keep it out of sync. A write has waited for 15 s.':
    { cause: 'stalled-disk', outcome: 'needed', measuredMs: 15_000 },
  'has no working connections from brokers 1, 3, and is demoted. An answer is overdue by 5 minutes.': {
    cause: 'unreachable',
    peers: [brokerId(1), brokerId(3)],
    measuredMs: 300_000,
  },
  'has a wrong clock. The clock is 2 hours behind.': {
    cause: 'wrong-clock',
    outcome: 'reported',
    measuredMs: -7_200_000,
  },
};

for (const [sentence, finding] of Object.entries(sentences))
  test(`the status says: Broker 2 ${sentence}`, () => {
    assert.equal(brokerProblemText(brokerProblemOf({ ...slow, ...finding })), `Broker 2 ${sentence}`);
  });
