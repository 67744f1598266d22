// Output formats of `caudal consume`: format strings, plain values and JSON.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { FormatError, jsonFormat, parseFormat, type PlacedRecord, valueFormat } from './record-format.ts';
import type { RecordFormat } from './record-format.ts';

const text = new TextEncoder();
const placed: PlacedRecord = {
  topic: 'events',
  partition: 3,
  record: {
    offset: 42,
    timestamp: 1_700_000_000_123,
    key: text.encode('k1'),
    value: text.encode('väl'),
    headers: [
      { key: 'a', value: text.encode('1') },
      { key: 'b', value: null },
    ],
  },
};
const withValue = (value: Uint8Array | null): PlacedRecord => ({
  ...placed,
  record: { ...placed.record, key: null, value },
});

function shown(format: RecordFormat, record: PlacedRecord = placed): Buffer {
  return Buffer.concat(format(record).map((part) => Buffer.from(part)));
}

test('each letter of a format string prints its field', () => {
  const format = parseFormat('%t [%p] %o: %k=%s @%T {%h} %K/%S 100%%\\n');
  assert.equal(String(shown(format)), 'events [3] 42: k1=väl @1700000000123 {a=1,b=NULL} 2/4 100%\n');
});

test('a null prints nothing, and its length is -1', () => {
  assert.equal(String(shown(parseFormat('<%k|%s|%K|%S>'), withValue(null))), '<||-1|-1>');
});

test('escape sequences print the same bytes as in C', () => {
  assert.deepEqual([...shown(parseFormat('\\n\\r\\t\\\\\\0\\xff'))], [10, 13, 9, 92, 0, 255]);
});

test('a format string with an unknown letter or escape sequence is rejected', () => {
  for (const format of ['%x', 'a%', '\\q', 'b\\']) {
    assert.throws(() => parseFormat(format), FormatError, format);
  }
});

test('values are printed unchanged, byte for byte', () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, index) => index);
  assert.deepEqual([...shown(valueFormat, withValue(bytes))], [...bytes, 10]);
  assert.deepEqual([...shown(parseFormat('%s'), withValue(bytes))], [...bytes]);
});

test('the JSON format prints one line per record, with base64 for bytes that are not UTF-8', () => {
  assert.deepEqual(JSON.parse(String(shown(jsonFormat))), {
    topic: 'events',
    partition: 3,
    offset: 42,
    timestamp: 1_700_000_000_123,
    key: 'k1',
    value: 'väl',
    headers: [
      { key: 'a', value: '1' },
      { key: 'b', value: null },
    ],
  });
  const line = String(shown(jsonFormat, withValue(Uint8Array.of(0xff, 0xfe, 10))));
  assert.equal(line.indexOf('\n'), line.length - 1);
  const { key, value, valueBase64 } = JSON.parse(line) as Record<string, unknown>;
  assert.deepEqual([key, value, valueBase64], [null, undefined, '//4K']);
});

test('a terminal gets the control characters of a record as escapes, and those of the format string unchanged', () => {
  const record = { ...withValue(text.encode('é\u001b[2J\n\u009b')), escapes: true };
  assert.equal(String(shown(valueFormat, record)), 'é\\x1b[2J\n\\x9b\n');
  assert.equal(String(shown(parseFormat('\\x1b[1m%S %s'), record)), '\u001b[1m9 é\\x1b[2J\n\\x9b');
  assert.match(String(shown(jsonFormat, record)), /"é\\u001b\[2J\\n\\u009b"/);
});
