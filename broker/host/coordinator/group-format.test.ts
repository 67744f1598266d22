// Tests what older releases and Apache Kafka read from the format of `caudal.old.offset.records.enable`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicId, WallMs } from '../../../common/base/brand.ts';
import {
  offsetCommitValue,
  readOffsetCommitValue,
} from '../../../common/protocol/generated/record/offset-commit-value.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { OffsetCommitRecord } from '../../core/group/group-records.ts';
import { lossRecord } from '../../core/group/offsets/loss-mark.ts';
import { resetMark } from '../../core/group/offsets/reset-mark.ts';
import { oldOffsetsFormat } from './group-format.ts';

function storedValue(record: OffsetCommitRecord): Reader {
  const writer = new Writer();
  oldOffsetsFormat.writeValue(writer, record);
  return new Reader(writer.toBytes());
}

test('offsets get version 3, but an older reader still finds the topic id of a mark', () => {
  const now = 7 as WallMs;
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ' as TopicId;
  const key = { group: 'g', topic: 't', partition: 1 };
  assert.equal(storedValue({ type: 'OffsetCommit', key, value: offsetCommitValue({ topicId }) }).int16(), 3);
  for (const mark of [resetMark('g', 'id', now), lossRecord(key, { topicId, records: 3, losses: [] }, now)]) {
    const reader = storedValue(mark);
    assert.deepEqual(readOffsetCommitValue(reader, reader.int16()), mark.value);
  }
});
