/** Tests of the text that a terminal shows. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shownText } from './terminal-text.ts';

test('the output of a command is the same with and without a progress line before it', () => {
  const prompt = '\r\u001b[K\rsh-5.2$ count\r\n\u001b[?2004l\r';
  const progress = '\r\u001b[K40 of 100 records, 40 %\r\u001b[K100 of 100 records, 100 %\r\u001b[K';
  assert.equal(shownText(`${prompt}100\r\n`), 'sh-5.2$ count\n100\n');
  assert.equal(shownText(`${prompt}${progress}100\r\n`), 'sh-5.2$ count\n100\n');
});
