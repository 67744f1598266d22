// Which machines can run an API server.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { skipWithoutApiServer } from './packages.ts';

const folder = mkdtempSync(join(tmpdir(), 'caudal-packages-'));
after(() => rmSync(folder, { recursive: true }));

test('an API server needs micromamba or Go, not both', async () => {
  const { PATH = '' } = process.env;
  const sh = join(folder, 'sh');
  symlinkSync('/bin/sh', sh);
  for (const name of ['etcd', 'openssl', 'micromamba']) symlinkSync('/bin/true', join(folder, name));
  delete process.env['REQUIRE_ALL_CLIENTS'];
  process.env['PATH'] = folder;
  try {
    assert.equal(await skipWithoutApiServer(), false);
    rmSync(join(folder, 'micromamba'));
    assert.match(String(await skipWithoutApiServer()), /lacks Go/);
  } finally {
    process.env['PATH'] = PATH;
  }
});
