// Tables of compaction plans: which range may be cleaned, when it is due, which segments are merged.

import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import type { SealedSegment } from '../segment/sealed-segments.ts';
import { type CleaningFacts, cleaningRange, segmentGroups } from './cleaning-plan.ts';

const now = 10_000;

/** Segments of ten offsets and 100 bytes each, written at 1000, 2000, ... */
const segments = (count: number): SealedSegment[] =>
  Array.from({ length: count }, (_, index) => ({
    baseOffset: index * 10,
    nextBaseOffset: index * 10 + 10,
    bytes: 100,
    firstTimestamp: (index + 1) * 1000,
    maxTimestamp: (index + 1) * 1000 + 500,
  }));

type Overrides = Partial<Omit<CleaningFacts, 'config'>> & {
  readonly config?: Partial<CleaningFacts['config']>;
};

function facts({ config, ...overrides }: Overrides): CleaningFacts {
  return {
    sealed: segments(4),
    logStartOffset: 0,
    cleanedOffset: 0,
    stableOffset: 100,
    recoverySegment: 100,
    ...overrides,
    config: {
      minCleanableDirtyRatio: 0.5,
      minCompactionLagMs: 0,
      maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
      ...config,
    },
  };
}

const cases: readonly (readonly [
  string,
  Overrides,
  readonly [start: number, end: number, ratio: number, due: boolean],
])[] = [
  ['all sealed segments of a new log are dirty', {}, [0, 40, 1, true]],
  ['a log without sealed segments has nothing to clean', { sealed: [] }, [0, 0, 0, false]],
  ['a dirty ratio below min.cleanable.dirty.ratio is not due', { cleanedOffset: 30 }, [30, 40, 0.25, false]],
  [
    'a dirty ratio equal to min.cleanable.dirty.ratio is not due',
    { cleanedOffset: 20 },
    [20, 40, 0.5, false],
  ],
  [
    'with min.cleanable.dirty.ratio 0 any dirty segment is due',
    { cleanedOffset: 30, config: { minCleanableDirtyRatio: 0 } },
    [30, 40, 0.25, true],
  ],
  [
    'a clean log is not due, even with min.cleanable.dirty.ratio 0',
    { cleanedOffset: 40, config: { minCleanableDirtyRatio: 0 } },
    [40, 40, 0, false],
  ],
  ['a segment that is only partly cleaned is dirty', { cleanedOffset: 15 }, [15, 40, 0.75, true]],
  [
    'the dirty part begins at the log start when that is above the cleaned offset',
    { cleanedOffset: 5, logStartOffset: 20 },
    [20, 40, 0.5, false],
  ],
  [
    'the range ends before the segment that holds the last stable offset',
    { stableOffset: 29 },
    [0, 20, 1, true],
  ],
  ['a segment that ends at the last stable offset can be cleaned', { stableOffset: 30 }, [0, 30, 1, true]],
  ['the range ends before the segment that recovery scans from', { recoverySegment: 20 }, [0, 20, 1, true]],
  ['nothing can be cleaned when recovery scans the whole log', { recoverySegment: 0 }, [0, 0, 0, false]],
  [
    'segments with records younger than min.compaction.lag.ms are not cleaned',
    { config: { minCompactionLagMs: 7000 } },
    [0, 20, 1, true],
  ],
  [
    'segments after young records are not cleaned either',
    {
      sealed: segments(4).map((one, index) => (index === 1 ? { ...one, maxTimestamp: now } : one)),
      config: { minCompactionLagMs: 1 },
    },
    [0, 10, 1, true],
  ],
  [
    'a segment with an unknown max timestamp counts as young',
    {
      sealed: segments(4).map((one, index) => (index === 2 ? { ...one, maxTimestamp: undefined } : one)),
      config: { minCompactionLagMs: 1 },
    },
    [0, 20, 1, true],
  ],
  [
    'a record older than max.compaction.lag.ms makes the log due',
    { cleanedOffset: 30, config: { maxCompactionLagMs: 5999 } },
    [30, 40, 0.25, true],
  ],
  [
    'a record as old as max.compaction.lag.ms does not make the log due',
    { cleanedOffset: 30, config: { maxCompactionLagMs: 6000 } },
    [30, 40, 0.25, false],
  ],
  [
    'an unknown first timestamp does not make the log due',
    {
      cleanedOffset: 30,
      sealed: segments(4).map((one) => ({ ...one, firstTimestamp: undefined })),
      config: { maxCompactionLagMs: 1 },
    },
    [30, 40, 0.25, false],
  ],
];

for (const [what, overrides, [start, end, dirtyRatio, due]] of cases)
  test(what, () => {
    const range = cleaningRange(facts(overrides), now);
    assert.deepEqual([range.start, range.end, range.dirtyRatio, range.due], [start, end, dirtyRatio, due]);
  });

test('segments are merged while size, index and relative offsets fit', () => {
  const roomy = { segmentBytes: 1 << 30, segmentIndexBytes: 1 << 20, indexIntervalBytes: 4096 };
  const groups = (config: Partial<typeof roomy>, of = segments(5)): number[] =>
    segmentGroups(of, { ...roomy, ...config });
  assert.deepEqual(groups({}), [5]);
  assert.deepEqual(groups({ segmentBytes: 250 }), [2, 2, 1]);
  assert.deepEqual(
    groups({ segmentBytes: 10 }),
    [1, 1, 1, 1, 1],
    'a segment above the limit forms its own group',
  );
  assert.deepEqual(groups({ segmentIndexBytes: 36 }), [3, 2]);
  assert.deepEqual(groups({}, []), []);
  const far = segments(3).map((one, index) => ({
    ...one,
    baseOffset: index * 2 ** 30,
    nextBaseOffset: (index + 1) * 2 ** 30,
  }));
  assert.deepEqual(groups({}, far), [2, 1], 'relative offsets have 31 bits');
});
