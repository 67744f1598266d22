// Tests when the local copy proves a forwarded write.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ProducerBatch } from '../../../../core/partition/producer-state.ts';
import { type LocalCopy, presenceInCopy } from './local-copy.ts';

const usual = {
  phase: 'copying',
  failure: '',
  hasEnded: false,
  highWatermark: 122,
  lastOffset: 121,
  producerId: 7,
};

for (const [when, change, presence] of [
  ['the copy has committed it', {}, 'committed'],
  ['a promotion holds new writes', { phase: 'holding' }, 'committed'],
  ['its last record is not committed', { highWatermark: 121 }, 'not-committed'],
  ['a failover has ended the copy', { phase: 'stopping' }, 'not-committed'],
  ['the copy has failed', { failure: 'diverged' }, 'not-committed'],
  ['the leader is deposed', { hasEnded: true }, 'not-committed'],
  ['the records of its producer end before it', { lastOffset: 119 }, 'other-records'],
  ['it has no producer id', { producerId: -1, lastOffset: -1 }, 'committed'],
] as const)
  test(`a forwarded batch counts as ${presence} if ${when}`, () => {
    const { phase, failure, lastOffset, producerId, ...rest } = { ...usual, ...change };
    const topicImage = { mirror: { phase, partitions: [{ failure }] } };
    const copy = { ...rest, topicImage, partition: 0, producer: () => ({ batches: [{ lastOffset }] }) };
    const header = { producerId, recordsCount: 2 } as ProducerBatch;
    assert.equal(presenceInCopy(copy as unknown as LocalCopy, header, 120), presence);
  });
