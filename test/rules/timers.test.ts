/** Background work of the broker uses `Tasks`, so that one call ends it. Only the files of this list set timers of the port. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { trackedFiles } from '../support/repository.ts';
import { blanked } from '../support/source-text.ts';

const filesByReason = {
  'Raft hands its leadership over while the node stops, and sets a timer for each fetch': [
    'host/raft/ballot-file.ts',
    'host/raft/held-fetches.ts',
    'host/raft/known-commits.ts',
    'host/raft/quorum-node.ts',
  ],
  'the timer is on the path of Produce, Fetch or heartbeats, and many requests share it': [
    'host/deadline-clock.ts',
    'host/replication/request-deadlines.ts',
    'host/replication/sync-window.ts',
  ],
  'the timer belongs to connections or their requests, which end after the tasks': [
    'host/changes/change-feed.ts',
    'server/connection/connection-table.ts',
    'server/connection/listener.ts',
    'server/kafka-endpoint.ts',
    'server/quota/connection-throttle.ts',
    'server/sasl/session.ts',
  ],
};

const timerUse = /[tT]imers[!?]?\s*\.after\b|\bsleep\b[^;]*\bfrom '[^']*port\/timers\.ts'/;
const setsTimers = (text: string): boolean => timerUse.test(text) && timerUse.test(blanked(text, 'comments'));

test('the check finds `timers.after` and the `sleep` of the port', () => {
  assert.ok(setsTimers('this.#timers.after(1, run);'));
  assert.ok(setsTimers("import { sleep, type Timers } from '../common/port/timers.ts';"));
  assert.ok(!setsTimers('tasks.after(1, run); tasks.sleep(1); timers.afterMicrotasks(run); // timers.after'));
});

test('only the listed files of the broker set timers without `Tasks`', () => {
  const found = trackedFiles()
    .filter(({ path, text }) => /^broker\/.*(?<!\.test)\.ts$/.test(path) && setsTimers(text))
    .map(({ path }) => path.slice('broker/'.length));
  assert.deepEqual(found.toSorted(), Object.values(filesByReason).flat().toSorted());
});
