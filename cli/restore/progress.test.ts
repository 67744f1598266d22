// The progress of `caudal restore` on a narrow terminal.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withProgress } from './progress.ts';

test('a terminal gets the advice of a long wait once, and no line that wraps', async (context) => {
  const { stderr } = process;
  const { isTTY, columns } = stderr;
  context.after(() => Object.assign(stderr, { isTTY, columns }));
  Object.assign(stderr, { isTTY: true, columns: 60 });
  const advice = 'it writes no heartbeat. If you know that it is lost, add --take-over 0-1234abcd';
  const written: string[] = [];
  const updates = (): string[] => written.filter((text) => text.includes('watching'));
  const { promise, resolve } = Promise.withResolvers<void>();
  context.mock.method(stderr, 'write', (text: string) => {
    written.push(text);
    if (updates().length === 2) resolve();
    return true;
  });
  await withProgress((onProgress) => {
    onProgress(() => `watching: 1020 s left; ${advice}`);
    return promise;
  });
  assert.equal(written.filter((text) => text.includes(advice)).length, 1);
  assert.deepEqual(updates(), Array(2).fill('\r\u001b[Kwatching: 1020 s left'));
});
