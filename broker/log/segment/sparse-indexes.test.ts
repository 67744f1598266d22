// The offset index and the time index: lookups, Kafka's file format, and invalid files.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OffsetIndex } from './offset-index.ts';
import { TimeIndex } from './time-index.ts';

function offsetsOf(entries: readonly (readonly [number, number])[]): OffsetIndex {
  const index = new OffsetIndex();
  for (const [offset, position] of entries) index.append(offset, position);
  return index;
}

function timesOf(entries: readonly (readonly [number, number])[]): TimeIndex {
  const index = new TimeIndex();
  for (const [timestamp, offset] of entries) index.maybeAppend(timestamp, offset);
  return index;
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text.replaceAll(' ', ''), 'hex'));

test('offset lookup returns the position of the last entry at or below the offset, or 0 without one', () => {
  const index = offsetsOf([
    [10, 500],
    [20, 900],
    [30, 1400],
  ]);
  const rows = [
    [0, 0],
    [9, 0],
    [10, 500],
    [19, 500],
    [20, 900],
    [1e6, 1400],
  ] as const;
  for (const [offset, position] of rows) assert.equal(index.lookup(offset), position, `offset ${offset}`);
});

test('the offset index ignores offsets that do not ascend, and grows to a thousand entries', () => {
  const index = offsetsOf([
    [5, 100],
    [5, 200],
    [4, 300],
  ]);
  assert.equal(index.entries, 1);
  for (let at = 6; at < 1006; at++) index.append(at, at * 100);
  assert.equal(index.entries, 1001);
  assert.equal(index.lookup(777), 77_700);
});

test('offset entries are encoded as eight bytes in big-endian order, and decoded again', () => {
  const index = offsetsOf([
    [1, 0x102],
    [0x7fffffff, 0xfffffffe],
  ]);
  assert.equal(hex(index.encode()), '00000001000001027ffffffffffffffe');
  assert.equal(OffsetIndex.decode(index.encode(), 0xffffffff)?.lookup(0x7fffffff), 0xfffffffe);
});

const noOffsets: readonly (readonly [string, string])[] = [
  ['half an entry', '00000001 000000'],
  ['descending offsets', '00000005 00000010 00000004 00000020'],
  ['descending positions', '00000005 00000020 00000006 00000010'],
  ['a position beyond the end of the segment', '00000005 00001000'],
  ['two entries with the same position', '00000005 00000020 00000006 00000020'],
];
for (const [what, text] of noOffsets)
  test(`OffsetIndex.decode rejects ${what}`, () =>
    assert.equal(OffsetIndex.decode(bytesOf(text), 1000), undefined));

test('zero padding ends an index file', () => {
  const padded = bytesOf('00000005 00000020 00000000 00000000 00000000 00000000');
  assert.equal(OffsetIndex.decode(padded, 1000)?.entries, 1);
  const times = bytesOf('0000000000000005 00000001 0000000000000000 00000000');
  assert.equal(TimeIndex.decode(times)?.entries, 1);
});

test('a first entry of zeros is valid in an offset index, and padding in a time index', () => {
  const offsets = offsetsOf([
    [0, 0],
    [6, 0x20],
  ]);
  assert.deepEqual(OffsetIndex.decode(offsets.encode(), 1000), offsets);
  // A segment rebuilds a time index without entries.
  assert.equal(TimeIndex.decode(new Uint8Array(24))?.last(), undefined);
});

test('time lookup returns the last entry that is older than the timestamp', () => {
  const index = timesOf([
    [100, 3],
    [200, 9],
    [300, 12],
  ]);
  const rows = [
    [100, undefined],
    [101, 3],
    [200, 3],
    [201, 9],
    [1e15, 12],
  ] as const;
  for (const [time, offset] of rows)
    assert.equal(index.lookupBelow(time)?.relativeOffset, offset, `time ${time}`);
  assert.deepEqual(index.last(), { timestamp: 300, relativeOffset: 12 });
});

test('the time index ignores timestamps that are missing or not newer, and grows to a thousand entries', () => {
  const index = timesOf([
    [100, 3],
    [100, 4],
    [99, 5],
    [-1, 6],
  ]);
  assert.equal(index.entries, 1);
  for (let at = 101; at < 1101; at++) index.maybeAppend(at, at);
  assert.equal(index.entries, 1001);
  assert.equal(index.lookupBelow(900)?.relativeOffset, 899);
});

test('time entries are encoded as twelve bytes in big-endian order, and decoded again', () => {
  const index = timesOf([
    [1, 2],
    [0x0123_4567_89ab, 0xfffffffe],
  ]);
  assert.equal(hex(index.encode()), '0000000000000001000000020000012345' + '6789abfffffffe');
  assert.deepEqual(TimeIndex.decode(index.encode())?.last(), {
    timestamp: 0x0123_4567_89ab,
    relativeOffset: 0xfffffffe,
  });
});

const noTimes: readonly (readonly [string, string])[] = [
  ['half an entry', '0000000000000001 0000'],
  ['descending timestamps', '0000000000000009 00000001 0000000000000008 00000002'],
  ['descending offsets', '0000000000000008 00000002 0000000000000009 00000001'],
  ['a timestamp before 1970', 'ffffffffffffffff 00000001'],
];
for (const [what, text] of noTimes)
  test(`TimeIndex.decode rejects ${what}`, () => assert.equal(TimeIndex.decode(bytesOf(text)), undefined));
