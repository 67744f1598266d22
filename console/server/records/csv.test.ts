/** Cells of a CSV download, as spreadsheets with any separator read them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { patienceMs } from '../../../test/support/patience.ts';
import { csvCell } from './csv.ts';

test('a formula gets an apostrophe at each place where a spreadsheet may begin a cell', () => {
  for (const [text, cell] of [
    ['=1+1', `"'=1+1"`],
    [' \u200b@a', `"' \u200b@a"`],
    ['a;=1+1;b', `"a;'=1+1;b"`],
    ['a; "+1', `"a;' ""+1"`],
    ['a\t-1', `"a\t'-1"`],
    ['a\r\n=1', `"a\r\n'=1"`],
    ["'a;'b", `"''a;''b"`],
  ] as const)
    assert.equal(csvCell(text), cell);
});

test('a number stays a number, and a formula that starts like one does not', () => {
  for (const text of ['-12.5', '7', '-9223372036854775808', '-1.5E-7']) assert.equal(csvCell(text), text);
  for (const text of ['-1+1', '-1-A1', '-2e', '+34600', '-1\n', '-', '-Infinity'])
    assert.equal(csvCell(text), `"'${text}"`);
});

test('other text only gets its quotes', () => {
  for (const text of ['a;b=1', '[1,-2]', 'a-b\nc', '']) assert.equal(csvCell(text), `"${text}"`);
  assert.equal(csvCell('{"a":-1}'), '"{""a"":-1}"');
});

test('a value with a million line ends takes linear time', { timeout: patienceMs }, () => {
  assert.equal(csvCell(`a${'\n '.repeat(1_000_000)}`).length, 2_000_003);
});
