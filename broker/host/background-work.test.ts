// What happens when a background pass fails.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionError } from '../../common/base/assert.ts';
import { BackgroundWork, type UpkeepOptions } from './background-work.ts';

const retentionMs = 123;
const ignore = (): void => {};

/** Runs one pass of retention that fails with `error`. Resolves to the logged errors. */
async function failRetention(error: Error): Promise<string[]> {
  const logged: string[] = [];
  const due: (() => void)[] = [];
  const after = (ms: number, run: () => void): object => {
    if (ms === retentionMs) due.push(run);
    return { cancel: ignore };
  };
  const store = {
    kept: { subscribe: ignore, isEmpty: true },
    subscribeToState: ignore,
    deletions: { stop: ignore },
    subscribeToActivity: ignore,
  };
  const work = new BackgroundWork({
    ports: { timers: { after }, logger: { error: (message: string) => logged.push(message) } },
    storage: { store, identity: { nodeId: 1 } },
    replicas: { subscribeToFollowedStarts: ignore },
    retention: { decideStarts: () => Promise.reject(error), sampleBacklogs: ignore },
    config: () => ({ logRetentionCheckIntervalMs: retentionMs }),
  } as unknown as UpkeepOptions);
  work.start();
  for (const run of due) run();
  await work.stop();
  return logged;
}

test('a background pass does not catch a failed assertion', async () => {
  await assert.rejects(failRetention(new AssertionError('broken')), AssertionError);
});

test('any other failure of a background pass is logged', async () => {
  assert.deepEqual(await failRetention(new Error('broken')), ['background pass failed']);
});
