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

test('an error that nobody awaits is a violation, and names its input', async () => {
  const source = `export function run(seed) {
    if (seed === 2) Promise.reject(new Error('lost'));
    return new Promise((resolve) => setTimeout(resolve));
  }`;
  // Only the name of this function is used.
  const run = (_seed: number): Promise<void> => Promise.resolve();
  await assert.rejects(mapInOwnThread(`data:text/javascript,${encodeURIComponent(source)}`, run, [1, 2, 3]), {
    code: 'VIOLATION',
    message: 'run(2) has crashed',
    cause: new Error('lost'),
  });
});

test('later calls use the same thread, unless a call has failed or waits for nothing', async () => {
  const source = `let calls = 0;
    export const run = (kind) =>
      kind === 'fail' ? Promise.reject(new Error('failed')) : kind === 'hang' ? new Promise(() => {}) : ++calls;`;
  const run = (_kind: string): Promise<number> => Promise.resolve(0);
  const call = (kind: string): Promise<number[]> =>
    mapInOwnThread(`data:text/javascript,${encodeURIComponent(source)}`, run, [kind]);
  assert.deepEqual([await call('count'), await call('count')], [[1], [2]]);
  await assert.rejects(call('fail'), { message: 'failed' });
  assert.deepEqual(await call('count'), [1]);
  await assert.rejects(call('hang'), /without results/);
});
