// Timestamps of batches that earlier releases stored with a missing or wrong max timestamp in the header. Segments, indexes and
// lookups then use the timestamp of the first record. A segment without any timestamp uses the modification time of its file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture } from '../../../test/sim/log/log-fixture.ts';
import { noCompression } from '../../../test/sim/world/no-compression.ts';
import { type BatchFields, batchOf, record } from '../../../test/support/wire/batch.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { writeCheckedFile } from '../files/atomic-file.ts';
import { offsetForTimestamp } from '../read/offset-lookup.ts';
import { Segment } from './segment.ts';

const timed = (timestamp: number, fields: BatchFields = {}): Uint8Array =>
  batchOf([record('value', { timestamp })], fields);

/** The first segment, opened from its files as after a restart. */
function reopened({ log }: LogFixture): Segment {
  const { baseOffset, size, nextOffset } = log.segments[0]!;
  const segment = new Segment(log.context, baseOffset, size, nextOffset);
  segment.sealed = true;
  segment.indexes.trust('files');
  return segment;
}

for (const maxTimestamp of [-1, 0])
  test(`a stored header with max timestamp ${maxTimestamp} does not make its records look old`, async () => {
    const fixture = new LogFixture({ segmentMs: 100 });
    for (const time of [1000, 1050, 1100]) fixture.append(timed(time, { maxTimestamp }));
    const { log } = fixture;
    assert.deepEqual(
      log.segments.map(({ baseOffset, newestTime }) => [baseOffset, newestTime]),
      [
        [0, 1050],
        [2, 1100],
      ],
    );
    const found = await offsetForTimestamp({ log, limitOffset: 3, compression: noCompression }, 1050);
    assert.equal(found?.offset, 1);
  });

test('a segment finds the newest timestamp even if the index of an earlier release ends before it', async () => {
  const fixture = new LogFixture({ segmentMs: 1e9, segmentBytes: 1 << 20 });
  fixture.append(timed(1000));
  for (const time of [5000, 9000, 7000]) fixture.append(timed(time, { maxTimestamp: -1 }));
  fixture.log.roll();
  const times = Buffer.from('00000000000003e800000000', 'hex');
  writeCheckedFile(fixture.disk, fixture.log.segments[0]!.path('.timeindex'), times);
  const segment = reopened(fixture);
  assert.equal(segment.newestTime, undefined);
  await segment.indexes.complete();
  assert.equal(segment.newestTime, 9000);
});

test('a segment without record timestamps uses the time of its last write, also after a restart', async () => {
  const fixture = new LogFixture();
  for (const now of [5000, 6000]) {
    fixture.wallMs = now;
    fixture.append(timed(-1), now);
  }
  fixture.wallMs = 9000;
  fixture.log.roll();
  assert.equal(fixture.log.segments[0]!.newestTime, 6000);
  const segment = reopened(fixture);
  await segment.indexes.complete();
  assert.equal(segment.newestTime, 6000);
});

test('with LogAppendTime or a delete horizon, the base timestamp of a batch does not count as a record timestamp', () => {
  for (const attributes of [attribute.logAppendTime, attribute.deleteHorizon]) {
    const fixture = new LogFixture();
    fixture.append(timed(9000, { attributes, maxTimestamp: 4000 }));
    assert.equal(fixture.log.active.newestTime, 4000);
  }
});
