// An edge counts as passed only as long as its files stay the same.
import assert from 'node:assert/strict';
import { existsSync, globSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { mustRun, removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { reachedFiles } from './edge-files.ts';
import { checksumOf, edges, hasPassed, recordPass } from './edges.ts';

test('a changed, new, renamed or deleted file of an edge makes it run again, and another file does not', async (t) => {
  const root = await temporaryFolder('edges');
  t.after(() => removeFolder(root));
  const edge = { suite: 'test/browser', uses: ['web'], always: [] };
  const at = (path: string): string => join(root, path);
  const isLeftOut = (): boolean => hasPassed(edge, checksumOf(edge, root), root);
  for (const folder of ['test/browser', 'web']) mkdirSync(at(folder), { recursive: true });
  for (const file of ['test/browser/a.test.ts', 'web/page.ts']) writeFileSync(at(file), 'first');
  assert.equal(checksumOf(edge, root), undefined, 'without Git');
  await mustRun('git', ['init', '--quiet'], { cwd: root });
  await mustRun('git', ['add', '.'], { cwd: root });
  const changes = [
    () => writeFileSync(at('web/page.ts'), 'second'),
    () => writeFileSync(at('test/browser/b.test.ts'), ''),
    () => renameSync(at('web/page.ts'), at('web/other.ts')),
    () => rmSync(at('test/browser/a.test.ts')),
    () => writeFileSync(at('web/other.ts'), "import { a } from '../near.ts';"),
    () => writeFileSync(at('near.ts'), "await import('./far.cjs');"),
    () => writeFileSync(at('far.cjs'), "require('./near.ts'); require('./data.json');"),
    () => writeFileSync(at('data.json'), '1'),
  ];
  assert.equal(isLeftOut(), false, 'before its first run');
  for (const change of changes) {
    recordPass(edge, checksumOf(edge, root)!, root);
    writeFileSync(at('broker.ts'), String(change));
    assert.equal(isLeftOut(), true);
    change();
    assert.equal(isLeftOut(), false, String(change));
  }
});

test('each path that an edge names exists', () => {
  const paths = edges.flatMap(({ suite, uses, always }) => [suite, ...uses, ...always]);
  assert.deepEqual(
    paths.filter((path) => globSync(path).length === 0),
    [],
  );
});

test('a file runs the edges that test it, and the storage of the broker runs none', () => {
  const reached = edges.map(({ suite, uses }) => ({ suite, files: reachedFiles([suite, ...uses], '.') }));
  for (const [path, expected] of Object.entries({
    'cli/release/code-files.ts': 'console kubernetes image package',
    'scripts/late-codecs.ts': 'console kubernetes image package',
    'cli/testing/testing.ts': 'package',
    'broker/process/bitnami-tls.ts': 'image',
    'client/connection.ts': 'console kubernetes',
    'test/support/programs/docker-engine.ts': 'kubernetes image',
    'broker/log/log-store.ts': '',
    'test/sim/world/sim-broker.ts': '',
    'broker/process/kafka-image.test.ts': '',
  })) {
    assert.ok(existsSync(path), path);
    const running = reached.filter(({ files }) => files.has(path)).map(({ suite }) => basename(suite));
    assert.equal(running.join(' '), expected, path);
  }
});
