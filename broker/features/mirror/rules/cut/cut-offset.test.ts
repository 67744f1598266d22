// The cut of a failback whose source has its reset marker at offset 1,000. The last equal record is at 949.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharedHistoryEnd } from './cut-offset.ts';

const common = { equalEnd: 950, hasCommonRecord: true, difference: undefined };
const evidence = {
  range: { start: 0, end: 1000 },
  hasReset: true,
  doubtedFrom: 1000,
  common,
  isCompacted: true,
};

for (const [title, change, end] of [
  ['compaction explains the rest', {}, 1000],
  ['the topic is not compacted', { isCompacted: false }, 950],
  ['retention has left nothing to compare', { isCompacted: false, range: { start: 1000, end: 1000 } }, 1000],
  ['the source names no reset marker', { hasReset: false }, 950],
  ['a record differs', { common: { ...common, difference: { offset: 960, text: 'another value' } } }, 950],
  ['no record after a local loss is equal', { doubtedFrom: 950 }, 950],
  ['a record after a local loss is equal', { doubtedFrom: 949 }, 1000],
] as const)
  test(`the shared history ends at ${end} if ${title}`, () => {
    assert.equal(sharedHistoryEnd({ ...evidence, ...change }), end);
  });
