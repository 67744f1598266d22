/** The reasons for which a record may leave a history. A mirror goes on copying between the plan of a recovery and its cut. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PartitionHistory } from './partition-history.ts';
import type { WrittenRecord } from './written-records.ts';

function electEmptyLog(history: PartitionHistory, leaderEpoch: number, cutEpoch: number): void {
  const log = { segments: [], epochs: { starts: [] }, logStartOffset: 0, logEndOffset: 0, writtenOffset: 0 };
  const leader = { leaderEpoch, highWatermark: 0, stored: { log } };
  const mirror = { partitions: [{ cuts: [{ offset: 0, leaderEpoch: cutEpoch }] }] };
  history.follow(leader as never, {} as never, { image: { mirror, partitions: [] } } as never);
}

function commitRecord(history: PartitionHistory): WrittenRecord {
  const record = { offset: 0, batch: { isControl: true, header: {} } } as WrittenRecord;
  history.records.push(record);
  return record;
}

function plannedHistory(): PartitionHistory {
  const watcher = { nowMs: () => 0, wasHarmed: () => false, onLoss: () => undefined };
  const history = new PartitionHistory('' as never, 0, watcher as never);
  electEmptyLog(history, 1, 1);
  history.recopiedFrom = 0;
  return history;
}

test('one cut may remove what the mirror has copied since the plan', () => {
  const history = plannedHistory();
  const record = commitRecord(history);

  electEmptyLog(history, 2, 2);

  assert.equal(record.fate, undefined, 'the account still asks for the record');
  commitRecord(history);
  assert.throws(() => electEmptyLog(history, 3, 3), /loses offset 0/);
});

test('the plan of a recovery does not excuse an election without a new cut', () => {
  const history = plannedHistory();
  commitRecord(history);

  assert.throws(() => electEmptyLog(history, 2, 1), /loses offset 0/);
});

test('retention covers a record that has outlived its last disk, but none that a fault took from the log', () => {
  const history = plannedHistory();
  const uploadedLate = commitRecord(history);
  uploadedLate.fate = 'fault';
  const taken = commitRecord(history);
  history.release([taken], 'fault');

  history.release([uploadedLate, taken], 'retention');

  assert.deepEqual([uploadedLate.fate, taken.fate], ['retention', 'fault']);
});
