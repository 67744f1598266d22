/** `caudal produce` reads the JSON lines that `caudal consume` prints, and refuses malformed lines. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NewRecord } from '../../client/batch-encoder.ts';
import { jsonFormat } from '../consume/record-format.ts';
import { jsonRecordReader } from './json-record.ts';

const defaults: NewRecord = { key: null, value: null, headers: [], timestamp: 77 };

const read = (line: string | Buffer): NewRecord | undefined =>
  jsonRecordReader()(defaults, Buffer.from(line));

test('a line of consume gives the same key, value, headers and timestamp', () => {
  const parts = [null, Buffer.alloc(0), Buffer.from('\ufeffgrüße\n\t"'), Buffer.of(0xff, 0, 0xfe)];
  for (const key of parts)
    for (const value of parts) {
      const record = {
        key,
        value,
        timestamp: 5,
        headers: parts.map((part) => ({ key: 'same', value: part })),
      };
      const line = jsonFormat({ topic: 'orders', partition: 1, record: { ...record, offset: 9 } }).join('');
      assert.deepEqual(read(line), record);
    }
});

test('a line needs only a value, and a blank line is skipped', () => {
  assert.deepEqual(read('{"value":"a"}\r'), { ...defaults, value: Buffer.from('a') });
  assert.equal(read(' \r'), undefined);
});

test('a line that is no record is rejected with its number and the reason', () => {
  const reasons: [string | Buffer, RegExp][] = [
    ['{"value":', /JSON/],
    ['[]', /must be an object/],
    ['{"id":7}', /must be an object with "value"/],
    ['{"value":{"id":7}}', /"value" must be a string or null/],
    ['{"valueBase64":"a b"}', /"valueBase64" must be base64/],
    ['{"value":"a","valueBase64":"YQ=="}', /both/],
    ['{"value":"a","headers":{}}', /"headers" must be an array/],
    ['{"value":"a","headers":[{"value":"b"}]}', /each header/],
    ['{"value":"a","timestamp":"today"}', /"timestamp"/],
    [Buffer.of(0xff), /not UTF-8/],
  ];
  for (const [line, reason] of reasons) {
    const reader = jsonRecordReader();
    reader(defaults, Buffer.alloc(0));
    const message = new RegExp(`^stopped at line 2, .*${reason.source}`);
    assert.throws(() => reader(defaults, Buffer.from(line)), { name: 'CommandError', message });
  }
});

test('with --keep-partition, a line needs a partition that the topic has or had', () => {
  const reader = jsonRecordReader((partition) => (partition < 4 ? partition % 2 : undefined));
  const partitionOf = (line: string): number | undefined => reader(defaults, Buffer.from(line))?.partition;
  assert.equal(partitionOf('{"partition":3,"value":"a"}'), 1);
  assert.throws(() => partitionOf('{"partition":4,"value":"a"}'), { message: /line 2, .*no partition 4/ });
  for (const field of ['', '"partition":"1",', '"partition":-1,', '"partition":0.5,'])
    assert.throws(() => partitionOf(`{${field}"value":"a"}`), { message: /needs a number in "partition"/ });
});
