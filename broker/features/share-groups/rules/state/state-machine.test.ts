/** The share coordinator's decisions. Each record passes through its encoding before it is applied. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offset, type TopicId, wallMs } from '../../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import {
  type ShareSnapshotValue,
  shareSnapshotValue,
} from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import { errorName } from '../../../../../common/protocol/error-codes.ts';
import { Reader, type UnknownTag } from '../../../../../common/protocol/reader.ts';
import { Writer } from '../../../../../common/protocol/writer.ts';
import type { ReadStateResult, StateBatch, StateResult, WriteStateCommand } from './share-state.ts';
import { ShareStateMachine, type StateCommands } from './state-machine.ts';
import { readStateRecord, type StateRecord, writeStateKey, writeStateValue } from './state-records.ts';
import { deletedEpochField, logHistoryField } from './state-tags.ts';

const key = { groupId: 'workers', topicId: 'AAAAAAAAAAAAAAAAAAAABQ' as TopicId, partition: 0 };
const accepted = (firstOffset: number, lastOffset: number): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState: 2,
  deliveryCount: 1,
});
const nameOf = ({ errorCode }: StateResult): string => errorName(errorCode);

function decoded(record: StateRecord): StateRecord {
  const keyWriter = new Writer();
  const value = new Writer();
  writeStateKey(keyWriter, record);
  const hasValue = writeStateValue(value, record);
  return readStateRecord(new Reader(keyWriter.toBytes()), hasValue ? new Reader(value.toBytes()) : null)!;
}

class Fixture {
  /** Of the partitions in the metadata. */
  readonly leaderEpochs = [9, 9];
  readonly log: StateRecord[] = [];
  readonly machine = this.load(0);

  constructor() {
    this.ask('initialize', { ...key, stateEpoch: 3, startOffset: 10 });
  }

  load(from: number): ShareStateMachine {
    const machine = new ShareStateMachine({
      updatesPerSnapshot: 3,
      leaderEpochOf: (_, partition) => this.leaderEpochs[partition],
    });
    for (let at = from; at < this.log.length; at++) machine.apply(this.log[at]!, offset(at));
    return machine;
  }

  ask<Name extends keyof StateCommands>(
    name: Name,
    command: StateCommands[Name]['command'],
  ): StateCommands[Name]['response'] {
    const { records, response } = this.machine.decide(name, command, wallMs(1_000));
    for (const record of records.map(decoded)) this.machine.apply(record, offset(this.log.push(record) - 1));
    return response;
  }

  write(fields: Partial<WriteStateCommand>): string {
    const plain = {
      stateEpoch: 3,
      leaderEpoch: 5,
      startOffset: -1,
      deliveryCompleteCount: -1,
      stateBatches: [],
    };
    return nameOf(this.ask('write', { ...key, ...plain, ...fields }));
  }

  /** State epoch, leader epoch, start offset, number of finished records. */
  summary(): number[] {
    const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = this.ask('readSummary', key);
    return [stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount];
  }

  batches(): readonly StateBatch[] {
    return this.ask('read', { ...key, leaderEpoch: 5 }).stateBatches;
  }
}

test('only Initialize changes the state epoch, and only Read raises the leader epoch', () => {
  const fixture = new Fixture();
  // Enough writes for updates and a snapshot.
  for (let count = 0; count < 5; count++)
    assert.equal(fixture.write({ stateEpoch: 8, leaderEpoch: 7 }), 'NONE');
  assert.deepEqual(fixture.summary(), [3, 0, 10, 0]);
  fixture.ask('read', { ...key, leaderEpoch: 5 });
  assert.deepEqual(fixture.summary(), [3, 5, 10, 0]);
  fixture.ask('initialize', { ...key, stateEpoch: 4, startOffset: 2 });
  assert.deepEqual(fixture.summary(), [4, 5, 2, 0]);
});

test('an old epoch, a wrong field or a missing state gets an error and changes nothing', () => {
  const fixture = new Fixture();
  fixture.ask('read', { ...key, leaderEpoch: 5 });
  const { length } = fixture.log;
  assert.equal(fixture.write({ leaderEpoch: 4 }), 'FENCED_LEADER_EPOCH');
  assert.equal(nameOf(fixture.ask('read', { ...key, leaderEpoch: 4 })), 'FENCED_LEADER_EPOCH');
  assert.equal(fixture.write({ stateEpoch: 2 }), 'FENCED_STATE_EPOCH');
  assert.equal(
    nameOf(fixture.ask('initialize', { ...key, stateEpoch: 2, startOffset: 0 })),
    'FENCED_STATE_EPOCH',
  );
  assert.equal(fixture.write({ partition: 2 }), 'UNKNOWN_TOPIC_OR_PARTITION');
  const wrongBatches = [
    accepted(5, 4),
    accepted(-1, 4),
    accepted(0, 2 ** 63),
    { ...accepted(1, 1), deliveryState: 5 },
    { ...accepted(1, 1), deliveryCount: -1 },
  ];
  const wrong = [
    { groupId: '' },
    { partition: -1 },
    { partition: 1 },
    { leaderEpoch: -1 },
    { stateEpoch: -1 },
    { startOffset: -2 },
  ];
  for (const fields of [...wrong, ...wrongBatches.map((one) => ({ stateBatches: [one] }))])
    assert.equal(fixture.write(fields), 'INVALID_REQUEST', JSON.stringify(fields));
  assert.equal(fixture.log.length, length);
});

test('a late write lowers neither the start offset nor the number of finished records', () => {
  const fixture = new Fixture();
  fixture.write({ startOffset: 20, deliveryCompleteCount: 4, stateBatches: [accepted(22, 25)] });
  fixture.write({ startOffset: 20, deliveryCompleteCount: 2, stateBatches: [accepted(22, 23)] });
  fixture.write({ startOffset: 10, deliveryCompleteCount: 9, stateBatches: [accepted(11, 19)] });
  assert.deepEqual(fixture.summary().slice(2), [20, 4]);
  fixture.write({ deliveryCompleteCount: 5, stateBatches: [accepted(26, 26)] });
  assert.deepEqual([fixture.summary().slice(2), fixture.batches()], [[20, 5], [accepted(22, 26)]]);
  fixture.write({ startOffset: 27, deliveryCompleteCount: 0 });
  assert.deepEqual([fixture.summary().slice(2), fixture.batches()], [[27, 0], []]);
});

test('a repeated Initialize keeps the state, and one with a new epoch drops it', () => {
  const fixture = new Fixture();
  fixture.write({ stateBatches: [accepted(12, 13)] });
  for (const startOffset of [10, -1]) fixture.ask('initialize', { ...key, stateEpoch: 3, startOffset });
  assert.deepEqual([fixture.summary()[2], fixture.batches()], [10, [accepted(12, 13)]]);
  fixture.ask('initialize', { ...key, stateEpoch: 4, startOffset: -1 });
  assert.deepEqual([fixture.summary(), fixture.batches()], [[4, 5, -1, -1], []]);
});

test('a partition that returns after a fold is not fenced by the leader epoch of the removed one', () => {
  const fixture = new Fixture();
  fixture.ask('read', { ...key, leaderEpoch: 9 });
  fixture.leaderEpochs[0] = 0;
  fixture.ask('initialize', { ...key, stateEpoch: 4, startOffset: 0 });
  assert.equal(nameOf(fixture.ask('read', { ...key, leaderEpoch: 0 })), 'NONE');
});

test('a load from any offset up to the oldest needed snapshot gives the same state', () => {
  const fixture = new Fixture();
  const idle = { ...key, partition: 1 };
  const deleted = { ...key, groupId: 'deleted' };
  for (const one of [idle, deleted]) fixture.ask('initialize', { ...one, stateEpoch: 1, startOffset: 7 });
  fixture.ask('read', { ...deleted, leaderEpoch: 1 });
  fixture.ask('delete', deleted);
  for (let at = 11; at < 23; at += 2) fixture.write({ stateBatches: [accepted(at, at)] });
  assert.deepEqual(
    fixture.log.slice(5).map(({ type }) => type),
    ['update', 'update', 'update', 'snapshot', 'update', 'update'],
  );
  const firstNeeded = (): number => fixture.ask('firstNeeded', offset(fixture.log.length));
  assert.equal(firstNeeded(), 1);
  fixture.ask('rewrite', [idle, deleted]);
  assert.equal(firstNeeded(), 8);
  for (let from = 0; from <= 8; from++)
    assert.deepEqual(fixture.load(from).snapshot(), fixture.machine.snapshot());
  fixture.leaderEpochs.length = 0;
  fixture.ask('rewrite', fixture.machine.keys());
  assert.equal(firstNeeded(), fixture.log.length);
});

test('a late release with a higher delivery count does not bring an accepted record back', () => {
  const fixture = new Fixture();
  const released = (first: number, last: number): StateBatch => ({
    ...accepted(first, last),
    deliveryState: 0,
    deliveryCount: 3,
  });
  fixture.write({ stateBatches: [accepted(11, 12), accepted(15, 20)] });
  assert.equal(fixture.write({ stateBatches: [released(10, 16), released(20, 21)] }), 'NONE');
  assert.deepEqual(fixture.batches(), [
    released(10, 10),
    accepted(11, 12),
    released(13, 14),
    accepted(15, 20),
    released(21, 21),
  ]);
});

test('a late copy of an initialization keeps the progress since the first one', () => {
  const state = new Fixture();
  assert.equal(state.write({ startOffset: 20, deliveryCompleteCount: 0 }), 'NONE');
  assert.equal(nameOf(state.ask('initialize', { ...key, stateEpoch: 3, startOffset: 10 })), 'NONE');
  assert.deepEqual(state.summary(), [3, 0, 20, 0]);
});

test('a late copy of a deletion keeps the state of a later epoch', () => {
  const state = new Fixture();
  const deletion = { ...key, unknownTags: [deletedEpochField.of(3)] };
  assert.equal(nameOf(state.ask('delete', deletion)), 'NONE');
  state.ask('initialize', { ...key, stateEpoch: 4, startOffset: 30 });
  assert.equal(nameOf(state.ask('delete', deletion)), 'FENCED_STATE_EPOCH');
  assert.deepEqual(state.summary(), [4, 0, 30, 0]);
});

/** The leader of `leaderEpoch` reads the state. Its own records begin at `startOffset`. */
function readAs(state: Fixture, leaderEpoch: number, startOffset: number): ReadStateResult {
  const history = [
    { epoch: 0, startOffset: 0 },
    { epoch: leaderEpoch, startOffset },
  ] as EpochStart[];
  return state.ask('read', { ...key, leaderEpoch, unknownTags: [logHistoryField.of(history)] });
}

test('the first read of a leader drops the offsets that its log has lost, and a repeated read drops nothing', () => {
  const state = new Fixture();
  state.write({ deliveryCompleteCount: 9, stateBatches: [accepted(12, 20)] });
  assert.deepEqual(readAs(state, 10, 15).stateBatches, [accepted(12, 14)]);
  assert.deepEqual(state.summary(), [3, 10, 10, 3]);
  state.write({ leaderEpoch: 10, stateBatches: [accepted(15, 17)] });
  assert.deepEqual(readAs(state, 10, 15).stateBatches, [accepted(12, 17)]);
});

test('a reset that an older release has stored is kept by the first read, and follows later cuts', () => {
  const state = new Fixture();
  const value = shareSnapshotValue({ stateEpoch: 3, leaderEpoch: 0, startOffset: 100 });
  state.machine.apply({ type: 'snapshot', key, value }, offset(1));
  assert.equal(readAs(state, 10, 40).startOffset, 100);
  assert.equal(readAs(state, 11, 90).startOffset, 90);
});

/** Release 0.1.0 writes the tagged fields back from a buffer that it has used again meanwhile. */
const reusedBuffers: Record<string, (own: UnknownTag, other: UnknownTag) => Uint8Array> = {
  'other bytes': (own) => new Uint8Array(own.bytes.length).fill(0x61),
  'the fields of another share partition': (_, other) => other.bytes,
};

for (const [content, bytesOf] of Object.entries(reusedBuffers))
  test(`after a rollback has left ${content} in a snapshot, the state follows cuts again`, () => {
    const state = new Fixture();
    state.leaderEpochs[1] = 50;
    state.ask('initialize', { ...key, partition: 1, stateEpoch: 3, startOffset: 10 });
    const [own, other] = state.log.map(({ value }) => value as ShareSnapshotValue);
    const unknownTags = own!.unknownTags!.map((field, at) => ({
      tag: field.tag,
      bytes: bytesOf(field, other!.unknownTags![at]!),
    }));
    state.machine.apply({ type: 'snapshot', key, value: { ...own!, unknownTags } }, offset(2));
    assert.equal(readAs(state, 10, 40).startOffset, 10);
    assert.equal(readAs(state, 11, 5).startOffset, 5);
  });
