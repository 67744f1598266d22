// Tests that a wrong change of a phase fails before it is stored.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import { inPhase, type MirrorMoment } from './mirror-decision.ts';

for (const [from, to, message] of [
  ['copying', 'promoting', /cannot follow/],
  ['promoting', 'copying', /cannot follow/],
  ['stopping', 'stopped', /reset marker/],
] as const)
  test(`a topic that lacks a reset marker cannot go from ${from} to ${to}`, () => {
    const state = { phase: from, partitions: [{ resetOffset: 5 }, { resetOffset: -1 }] } as TopicMirror;
    assert.throws(() => inPhase(state, to, {} as MirrorMoment), message);
  });
