/** The loader of the bundle, while a build replaces its files. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeFolder, temporaryFolder } from '../test/support/process.ts';
import { BundleLoader } from './bundle-loader.ts';

test('a file that was missing is loaded when it is back', async (context) => {
  const folder = await temporaryFolder('bundle');
  context.after(() => removeFolder(folder));
  const loader = new BundleLoader(folder, 'test');
  assert.throws(() => loader.load('late.js'), { code: 'ENOENT' });
  writeFileSync(join(folder, 'late.js'), '(function(exports){exports.answer=42})');
  assert.deepEqual({ ...loader.load('late.js') }, { answer: 42 });
});
