/** Results and errors of another thread reach the test. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { mapInOwnThread } from './own-thread.ts';

test('returns a result for each input, and rejects with the error of one', async () => {
  const read = (paths: readonly string[]): Promise<unknown[]> =>
    mapInOwnThread('node:fs/promises', readFile, paths);
  const own = new Uint8Array(await readFile(import.meta.filename));
  assert.deepEqual(await read([import.meta.filename, import.meta.filename]), [own, own]);
  await assert.rejects(read([import.meta.filename, 'missing']), { code: 'ENOENT' });
});
