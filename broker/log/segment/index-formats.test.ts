// The entries of the sparse indexes have Kafka's bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ascends, offsetFormat, timeFormat } from './index-formats.ts';

const viewOf = (text: string): DataView =>
  new DataView(Uint8Array.from(Buffer.from(text.replaceAll(' ', ''), 'hex')).buffer);

for (const [format, offset, value, text] of [
  [offsetFormat, 0x7fffffff, 0xfffffffe, '7fffffff fffffffe'],
  [timeFormat, 0xfffffffe, 0x0123_4567_89ab, '00000123456789ab fffffffe'],
  [timeFormat, 1, 2 ** 63, '7fffffffffffffff 00000001'],
] as const)
  test(`an entry of ${format.suffix} is encoded as ${text}, and decoded again`, () => {
    const view = new DataView(new ArrayBuffer(format.entryBytes));
    format.write(view, 0, offset, value);
    assert.deepEqual(view, viewOf(text));
    assert.deepEqual([format.offset(view, 0), format.value(view, 0)], [offset, value]);
    assert.ok(ascends(format, view));
  });

for (const [format, what, text] of [
  [offsetFormat, 'descending offsets', '00000005 00000010 00000004 00000020'],
  [offsetFormat, 'equal positions', '00000005 00000020 00000006 00000020'],
  [offsetFormat, 'padding', '00000000 00000000 00000000 00000000'],
  [timeFormat, 'descending timestamps', '0000000000000009 00000001 0000000000000008 00000002'],
  [timeFormat, 'descending offsets', '0000000000000008 00000002 0000000000000009 00000001'],
  [timeFormat, 'a timestamp before 1970', 'ffffffffffffffff 00000001'],
] as const)
  test(`a page of ${format.suffix} with ${what} is damaged`, () =>
    assert.equal(ascends(format, viewOf(text)), false));
