// Requests of other nodes that need care: special values, and values that must not be stored.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { leaderEpoch, offset, type Uuid } from '../../../common/base/brand.ts';
import { decodeFetch, decodeVote, encodeFetch, encodeVote } from './quorum-wire.ts';

const replica = { id: 1, directoryId: 'directory-of-node-001A' as Uuid };
const clusterId = 'the-cluster';
const terms = { maxWaitMs: 500, maxBytes: 1, clusterId };
const fetch = { replica, epoch: leaderEpoch(1), offset: offset(0), lastEpoch: leaderEpoch(0) };

test('an unknown high watermark is sent as -1', () => {
  const request = encodeFetch({ ...fetch, highWatermark: undefined }, terms);
  assert.equal(request.topics[0]!.partitions[0]!.highWatermark, -1);
  assert.equal(decodeFetch(request)!.highWatermark, undefined);
});

test('a fetch of version 17, which has no high watermark, does not wait for a new one', () => {
  const request = encodeFetch({ ...fetch, highWatermark: undefined }, terms);
  request.topics[0]!.partitions[0]!.highWatermark = 2 ** 63;
  assert.ok(decodeFetch(request)!.highWatermark! >= Number.MAX_SAFE_INTEGER);
});

for (const [what, change] of [
  ['node id', { replicaId: -1 }],
  ['epoch', { replicaEpoch: -1 }],
  ['last epoch', { lastOffsetEpoch: -1 }],
  ['offset', { lastOffset: -1 }],
] as const)
  test(`a vote request with a negative ${what} is invalid`, () => {
    const position = { lastEpoch: leaderEpoch(1), endOffset: offset(5), isPreVote: false };
    const request = encodeVote(
      { candidate: replica, voter: replica, epoch: leaderEpoch(2), ...position },
      clusterId,
    );
    assert.notEqual(decodeVote(request), undefined);
    Object.assign(request.topics[0]!.partitions[0]!, change);
    assert.equal(decodeVote(request), undefined);
  });

for (const [what, change] of [
  ['a negative epoch', { currentLeaderEpoch: -1 }],
  ['a negative offset', { fetchOffset: -1 }],
  ['a last epoch above the epoch of the leader', { lastFetchedEpoch: 2 }],
] as const)
  test(`a fetch with ${what} is invalid`, () => {
    const request = encodeFetch({ ...fetch, highWatermark: undefined }, terms);
    Object.assign(request.topics[0]!.partitions[0]!, change);
    assert.equal(decodeFetch(request), undefined);
  });
