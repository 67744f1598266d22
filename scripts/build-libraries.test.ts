// No library gets into the bundle without the text of its licence.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { removeFolder, temporaryFolder } from '../test/support/process.ts';
import { licenceOf } from './build-libraries.ts';

async function licenceWith(
  context: TestContext,
  manifest: object,
  files: Readonly<Record<string, string>> = {},
): Promise<string> {
  const folder = await temporaryFolder('library');
  context.after(() => removeFolder(folder));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'a', version: '1.0.0', ...manifest }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return licenceOf(folder);
}

test('the entry of a library has its licence and its notice', async (context) => {
  const text = await licenceWith(context, { license: 'MIT' }, { 'License.md': 'terms', NOTICE: 'notice' });
  assert.equal(text, 'a 1.0.0 (MIT)\n\nterms\nnotice');
});

test('a library without the name or the text of its licence is refused', async (context) => {
  await assert.rejects(licenceWith(context, {}, { LICENSE: 'terms' }), /a 1\.0\.0 names no licence/);
  for (const files of [{}, { LICENSE: '\n' }, { NOTICE: 'notice' }])
    await assert.rejects(licenceWith(context, { license: 'MIT' }, files), /a 1\.0\.0 has no licence text/);
});

test('a supplied text counts only while the library keeps its licence', async (context) => {
  const name = 'abstract-logging';
  assert.match(await licenceWith(context, { name, license: 'MIT' }), /Permission is hereby granted/);
  await assert.rejects(licenceWith(context, { name, license: 'GPL-3.0-only' }), /has no licence text/);
});
