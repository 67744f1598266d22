// Incremental fetch sessions (KIP-227): added and forgotten partitions, news, epochs, and the limits on sessions and partitions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { monotonicMs, type TopicId } from '../../../../common/base/brand.ts';
import type { FetchResult } from '../../../host/replication/read/fetch-result.ts';
import { nothingRead } from '../../../log/read/log-reader.ts';
import {
  type FetchRequest,
  fetchRequest,
  fetchRequestForgottenTopic,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../../common/protocol/generated/fetch.ts';
import {
  type FetchPlan,
  FetchSessionCache,
  type FetchSessionLimits,
  noSession,
} from './fetch-session-cache.ts';
import { Budget } from '../../../budget/budget.ts';
import { clientKey } from '../../../budget/client-key.ts';

const limits: FetchSessionLimits = { sessionsMax: 2, partitionsMax: 10, evictIdleMs: 1000 };
const byName = { usesTopicIds: false, follower: undefined };
const byId = { usesTopicIds: true, follower: undefined };

function cacheOf(changed: Partial<FetchSessionLimits> = {}): FetchSessionCache {
  let id = 0;
  return new FetchSessionCache({ ...limits, ...changed }, () => id++);
}

interface Ask {
  readonly id?: number;
  readonly epoch: number;
  readonly topic?: string;
  readonly partitions?: readonly number[];
  readonly offset?: number;
  readonly forget?: readonly number[];
}

function ask({ id = 0, epoch, topic = 't', partitions = [], offset = 0, forget = [] }: Ask): FetchRequest {
  return fetchRequest({
    sessionId: id,
    sessionEpoch: epoch,
    topics: [
      fetchRequestTopic({
        topic,
        partitions: partitions.map((partition) =>
          fetchRequestPartition({ partition, fetchOffset: offset, partitionMaxBytes: 100 }),
        ),
      }),
    ],
    forgottenTopicsData: [fetchRequestForgottenTopic({ topic, partitions: [...forget] })],
  });
}

function plan(cache: FetchSessionCache, what: Ask, now = 0): FetchPlan & { readonly sessionId: number } {
  const given = cache.plan(ask(what), byName, monotonicMs(now));
  assert.ok(typeof given !== 'string', JSON.stringify(given));
  return { ...given, sessionId: given.session?.id ?? noSession };
}

const partitionsOf = ({ watched }: FetchPlan): number[] => watched.map((one) => one.partition);

test('the first fetch creates a session that remembers its partitions; later fetches name only changes', () => {
  const cache = cacheOf();
  const full = plan(cache, { epoch: 0, partitions: [0, 1, 2] });
  assert.ok(full.sessionId > 0);
  assert.equal(full.incremental, false);
  const next = plan(cache, { id: full.sessionId, epoch: 1 });
  assert.equal(next.incremental, true);
  assert.deepEqual(partitionsOf(next), [0, 1, 2]);
  const moved = plan(cache, { id: full.sessionId, epoch: 2, partitions: [1], offset: 77 });
  assert.deepEqual(
    moved.watched.map((one) => one.position.fetchOffset),
    [0, 77, 0],
  );
});

test('stops reading forgotten partitions and starts reading new ones', () => {
  const cache = cacheOf();
  const { sessionId: id } = plan(cache, { epoch: 0, partitions: [0, 1] });
  assert.deepEqual(partitionsOf(plan(cache, { id, epoch: 1, forget: [0], partitions: [5] })), [1, 5]);
  assert.deepEqual(partitionsOf(plan(cache, { id, epoch: 2 })), [1, 5]);
  assert.equal(cache.partitions, 2);
});

test('rejects an unknown session and a wrong epoch; the right epoch still works afterwards', () => {
  const cache = cacheOf();
  const { sessionId: id } = plan(cache, { epoch: 0, partitions: [0] });
  assert.equal(cache.plan(ask({ id: id + 1, epoch: 1 }), byName, monotonicMs(0)), 'session-not-found');
  for (const epoch of [2, 5])
    assert.equal(cache.plan(ask({ id, epoch }), byName, monotonicMs(0)), 'invalid-epoch');
  plan(cache, { id, epoch: 1 });
  assert.equal(cache.plan(ask({ id, epoch: 1 }), byName, monotonicMs(0)), 'invalid-epoch');
  plan(cache, { id, epoch: 2 });
});

test('rejects topic ids in a session that was created with topic names', () => {
  const cache = cacheOf();
  const { sessionId: id } = plan(cache, { epoch: 0, partitions: [0] });
  assert.equal(cache.plan(ask({ id, epoch: 1 }), byId, monotonicMs(0)), 'topic-id-error');
});

test('epoch -1 closes a session; epoch 0 with a session id replaces it', () => {
  const cache = cacheOf();
  const first = plan(cache, { epoch: 0, partitions: [0] });
  const second = plan(cache, { id: first.sessionId, epoch: 0, partitions: [1] });
  assert.notEqual(second.sessionId, first.sessionId);
  assert.equal(cache.size, 1);
  const last = plan(cache, { id: second.sessionId, epoch: -1, partitions: [1] });
  assert.deepEqual([last.sessionId, last.incremental, cache.size, cache.partitions], [0, false, 0, 0]);
});

test('a fetch without partitions creates no session', () => {
  assert.equal(plan(cacheOf(), { epoch: 0 }).sessionId, 0);
});

test('a new session evicts one that is idle, but not one in use', () => {
  const cache = cacheOf();
  const idle = plan(cache, { epoch: 0, partitions: [0] }, 0);
  const used = plan(cache, { epoch: 0, partitions: [0] }, 0);
  plan(cache, { id: used.sessionId, epoch: 1 }, 900);
  assert.equal(plan(cache, { epoch: 0, partitions: [0] }, 999).sessionId, 0, 'no slot is free yet');
  assert.ok(plan(cache, { epoch: 0, partitions: [0] }, 1001).sessionId > 0);
  const gone = cache.plan(ask({ id: idle.sessionId, epoch: 1 }), byName, monotonicMs(1001));
  assert.equal(gone, 'session-not-found');
  plan(cache, { id: used.sessionId, epoch: 2 }, 1001);
});

test('bounds the partitions of all sessions, including partitions that are added later', () => {
  const cache = cacheOf();
  assert.equal(
    plan(cache, { epoch: 0, partitions: Array.from({ length: 11 }, (_, one) => one) }).sessionId,
    0,
  );
  const { sessionId: id } = plan(cache, { epoch: 0, partitions: [0, 1, 2, 3, 4, 5] });
  plan(cache, { id, epoch: 1, partitions: [6, 7, 8, 9] });
  const more = cache.plan(ask({ id, epoch: 2, partitions: [10] }), byName, monotonicMs(0));
  assert.equal(more, 'session-not-found');
  assert.deepEqual([cache.size, cache.partitions], [0, 0]);
});

test('keeps no name that is too long for a topic', () => {
  const cache = cacheOf();
  const long = { topic: 'x'.repeat(250), partitions: [0] };
  assert.equal(plan(cache, { epoch: 0, ...long }).sessionId, noSession);
  const { sessionId: id } = plan(cache, { epoch: 0, topic: 'x'.repeat(249), partitions: [0] });
  assert.notEqual(id, noSession);
  assert.equal(cache.plan(ask({ id, epoch: 1, ...long }), byName, monotonicMs(0)), 'session-not-found');
  assert.deepEqual([cache.size, cache.partitions], [0, 0]);
});

test('moves served partitions to the end of the next fetch', () => {
  const cache = cacheOf();
  const full = plan(cache, { epoch: 0, partitions: [0, 1, 2] });
  full.session!.onServed(full.watched[0]!);
  assert.deepEqual(partitionsOf(plan(cache, { id: full.sessionId, epoch: 1 })), [1, 2, 0]);
});

test('includes a partition for new records, a fault, a diverging epoch, or a changed high watermark or start offset', () => {
  const { watched } = plan(cacheOf(), { epoch: 0, partitions: [0] });
  const one = watched[0]!;
  const quiet: FetchResult = {
    fault: undefined,
    highWatermark: 5,
    lastStableOffset: 5,
    logStartOffset: 0,
    divergingEpoch: undefined,
    read: nothingRead,
    aborted: [],
  };
  assert.equal(one.tell(quiet), true, 'the first answer');
  assert.equal(one.tell(quiet), false);
  assert.equal(one.tell({ ...quiet, highWatermark: 6 }), true);
  assert.equal(one.tell({ ...quiet, highWatermark: 6, logStartOffset: 2 }), true);
  assert.equal(one.tell({ ...quiet, highWatermark: 6, logStartOffset: 2 }), false);
  const moved = { ...quiet, highWatermark: 6, logStartOffset: 2 };
  assert.equal(one.tell({ ...moved, read: { parts: [], bytes: 9, chunks: [] } }), true);
  assert.equal(one.tell({ ...moved, divergingEpoch: { epoch: 1, endOffset: 2 } }), true);
  assert.equal(one.tell({ ...moved, fault: 'storage' }), true);
});

test('distinguishes topics by id when the request has no names', () => {
  const cache = cacheOf();
  const topics = ['a', 'b'].map((last) =>
    fetchRequestTopic({
      topicId: `00000000-0000-0000-0000-00000000000${last}` as TopicId,
      partitions: [fetchRequestPartition({ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 })],
    }),
  );
  const given = cache.plan(fetchRequest({ sessionId: 0, sessionEpoch: 0, topics }), byId, monotonicMs(0));
  assert.ok(typeof given !== 'string');
  assert.equal(given.watched.length, 2);
  assert.equal(cache.partitions, 2);
});

test('a client that leaks sessions is refused before the budget is full, and another client is not', () => {
  const budget = new Budget(() => 100_000);
  let id = 0;
  const cache = new FetchSessionCache(
    { ...limits, sessionsMax: 999, partitionsMax: 999 },
    () => ++id,
    budget,
  );
  const opens = (address: string): boolean => {
    const owner = { ...byName, client: clientKey(address) };
    return (
      (cache.plan(ask({ epoch: 0, partitions: [0, 1] }), owner, monotonicMs(0)) as FetchPlan).session !==
      undefined
    );
  };
  while (opens('192.0.2.1')) assert.ok(budget.used < budget.limit);
  assert.equal(budget.measures.refused, 1);
  assert.ok(opens('192.0.2.2'));
  assert.equal(
    cache.plan(ask({ id: 1, epoch: 1, partitions: [2] }), byName, monotonicMs(0)),
    'session-not-found',
  );
  while (id > 0) cache.drop(id--);
  assert.deepEqual([budget.used, budget.largest(1)], [0, []]);
});

test('the sessions of consumers that have ended do not fill the budget', () => {
  const budget = new Budget(() => 100_000);
  let id = 0;
  const roomy = { ...limits, sessionsMax: 999, partitionsMax: 999 };
  const cache = new FetchSessionCache(roomy, () => ++id, budget);
  for (let day = 0; day < 100; day++)
    cache.plan(ask({ epoch: 0, partitions: [0, 1] }), byName, monotonicMs(day * 86_400_000));
  assert.ok(budget.used < budget.limit / 2, `${budget.used} bytes`);
});
