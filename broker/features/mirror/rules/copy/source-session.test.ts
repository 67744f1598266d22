// The fetch session of a mirror names only what has changed, and knows what an omitted partition means.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  type FetchResponse,
  fetchResponse,
  fetchResponsePartition,
} from '../../../../../common/protocol/generated/fetch.ts';
import { type SourcePlace, SourceSession } from './source-session.ts';

const placeOf = (partition: number): SourcePlace => ({
  topic: 'orders',
  topicId: zeroUuid,
  partition,
  leaderId: 1,
  leaderEpoch: 0,
});
const first = placeOf(0);
const second = placeOf(1);

/** `ends` has the high watermark by partition. */
function responseOf(
  ends: Readonly<Record<number, number>>,
  fields: Partial<FetchResponse> = {},
): FetchResponse {
  const partitions = Object.entries(ends).map(([index, highWatermark]) =>
    fetchResponsePartition({ partitionIndex: Number(index), highWatermark }),
  );
  return fetchResponse({
    sessionId: 7,
    responses: [{ topic: 'orders', topicId: zeroUuid, partitions }],
    ...fields,
  });
}

function ask(session: SourceSession, ...wanted: readonly (readonly [SourcePlace, number])[]): string {
  const { sessionEpoch, topics, forgottenTopicsData } = session.next(new Map(wanted), true);
  const named = topics.flatMap(({ partitions }) => partitions.map(({ partition }) => partition));
  return `epoch ${sessionEpoch}, names [${named.join()}], forgets [${forgottenTopicsData.flatMap(({ partitions }) => partitions).join()}]`;
}

const endsIn = (session: SourceSession, response: FetchResponse): number[] =>
  [...session.onResponse(response).values()].map(({ highWatermark }) => highWatermark);

function opened(): SourceSession {
  const session = new SourceSession(1_000);
  assert.equal(ask(session, [first, 0], [second, 0]), 'epoch 0, names [0,1], forgets []');
  session.onResponse(responseOf({ 0: 5, 1: 0 }));
  return session;
}

test('an omitted partition has its last answer, also after its fetch offset has moved', () => {
  const session = opened();
  assert.equal(ask(session, [first, 5], [second, 0]), 'epoch 1, names [0], forgets []');
  assert.deepEqual(endsIn(session, responseOf({ 9: 1 })), [5, 0]);
});

test('a throttled response says nothing about the partitions that it omits', () => {
  const session = opened();
  ask(session, [first, 5], [second, 0]);
  assert.deepEqual(endsIn(session, responseOf({}, { throttleTimeMs: 10 })), []);
});

test('a partition that is left out is forgotten, but not one that gets a new place', () => {
  assert.equal(ask(opened(), [placeOf(0), 0]), 'epoch 1, names [0], forgets [1]');
});

test('the session begins again if the broker has lost it, keeps none, or omits a new partition', () => {
  for (const response of [
    responseOf({}, { errorCode: errorCode.FETCH_SESSION_ID_NOT_FOUND }),
    responseOf({ 0: 5, 2: 0 }, { sessionId: 0 }),
    responseOf({}),
  ]) {
    const session = opened();
    ask(session, [first, 5], [placeOf(2), 0]);
    session.onResponse(response);
    assert.equal(ask(session, [first, 5]), 'epoch 0, names [0], forgets []');
  }
});
