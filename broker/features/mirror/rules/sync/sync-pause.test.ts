// The pause between two passes of a mirror with a long interval.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { TopicOfMirror } from '../control/mirror-reports.ts';
import { pauseAfterPass } from './sync-pause.ts';

for (const [when, mirror, hasFailed, pauseMs] of [
  ['nothing waits', { phase: 'copying' }, false, 60_000],
  ['the pass has failed', { phase: 'copying' }, true, 5_000],
  ['a topic follows a fold', { phase: 'copying', fold: {} }, false, 5_000],
  ['a promotion has begun after the pass', { phase: 'holding', attempt: 11 }, true, 200],
  ['a promotion has had its pass', { phase: 'holding', attempt: 10 }, false, 60_000],
] as const)
  test(`the sync pauses for ${pauseMs} ms if ${when}`, () => {
    const pass = { syncIntervalMs: 60_000, hasFailed, syncedOffset: 10 };
    assert.equal(pauseAfterPass([{ mirror } as unknown as TopicOfMirror], pass), pauseMs);
  });
