// An edge counts as passed only as long as its files stay the same.
import assert from 'node:assert/strict';
import { globSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { mustRun, removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { checksumOf, edges, hasPassed, recordPass } from './edges.ts';

test('a changed, new, renamed or deleted file of an edge makes it run again, and another file does not', async (t) => {
  const root = await temporaryFolder('edges');
  t.after(() => removeFolder(root));
  const edge = { suite: 'test/browser', uses: ['web'] };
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
  const paths = edges.flatMap(({ suite, uses, always = [] }) => [suite, ...uses, ...always]);
  assert.deepEqual(
    paths.filter((path) => globSync(path).length === 0),
    [],
  );
});
