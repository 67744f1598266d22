/**
 * Documentation pages only mention existing files and sections, the map of the code has the folders of the import table, and
 * `make test` covers the claims of docs/internals/claims.md.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import test from 'node:test';

import { isInside, quickFiles } from '../../../scripts/tests/suites.ts';
import { layers } from '../tidy/layers.ts';
import { root, trackedFiles, trackedPaths } from '../../support/repository.ts';
import { anchorsOf, withoutCodeBlocks } from './markdown.ts';

const pages = trackedPaths().filter((path) => path.endsWith('.md'));

/** Returns all paths in backticks that start with a top-level folder of the repository. */
function namedPaths(text: string): string[] {
  const spans = [...withoutCodeBlocks(text).matchAll(/`([^`\n]+)`/g)].map((match) => match[1]!);
  return spans.filter((span) =>
    /^(?:common|broker|client|operator|console|cli|crds|helm|scripts|test|bench|docs|bin|examples)\/[\w./-]*$/.test(
      span,
    ),
  );
}

test('all files and folders that pages mention exist', async () => {
  assert.deepEqual(namedPaths('`broker/x.ts` `broker/*.ts` `a/b` bin/caudal'), ['broker/x.ts']);
  for (const page of pages) {
    const named = namedPaths(await readFile(join(root, page), 'utf8'));
    const missing = named.filter((path) => !existsSync(join(root, path)));
    assert.deepEqual(missing, [], page);
  }
});

test('each link to a section of a page leads to a heading', async () => {
  assert.deepEqual(anchorsOf("## Kafka's `acl` tool\n```\n# comment\n```"), ['kafkas-acl-tool']);
  const dead: string[] = [];
  for (const page of pages) {
    const text = withoutCodeBlocks(await readFile(join(root, page), 'utf8'));
    for (const [link, file, anchor] of text.matchAll(/\]\(([\w./-]+\.md)?#([^)]+)\)/g)) {
      const target = await readFile(
        join(root, file === undefined ? page : join(dirname(page), file)),
        'utf8',
      );
      if (!anchorsOf(target).includes(anchor!)) dead.push(`${page}: ${link}`);
    }
  }
  assert.deepEqual(dead, []);
});

test('each page and section that the code of the broker names exists', async () => {
  const links = trackedFiles()
    .filter(({ path }) => isInside(path, 'broker'))
    .flatMap(({ text }) => text.match(/docs\/internals\/[a-z-]+\.md(?:#[a-z0-9-]+)?/g) ?? []);
  assert.notDeepEqual(links, []);
  for (const link of new Set(links)) {
    const [page, anchor] = link.split('#');
    const anchors = anchorsOf(await readFile(join(root, page!), 'utf8'));
    assert.ok(anchor === undefined || anchors.includes(anchor), link);
  }
});

test('the map of the code names each folder of the import table with its colour, and no other', async () => {
  const page = await readFile(join(root, 'docs/internals/code-map.md'), 'utf8');
  const mapped = [...page.matchAll(/^\| (`[^|]+) \| (pure|portable|real) \|/gm)].flatMap(
    ([, folders, colour]) =>
      Array.from(folders!.matchAll(/`([^`]+)`/g), ([, path]) => `${path!}: ${colour!}`),
  );
  // All features have the same subfolders, which the map names once.
  const rows = layers.map(
    ({ path, colour }) => `${path.replace(/features\/[^/]+\//, 'features/*/')}: ${colour}`,
  );
  assert.deepEqual(mapped.toSorted(), [...new Set(rows)].toSorted());
});

test('make test runs a test for each claim, unless its row leaves it to make test-all', async () => {
  const page = await readFile(join(root, 'docs/internals/claims.md'), 'utf8');
  const table = page.split('\n\n').find((block) => block.startsWith('| Claim |'));
  assert.ok(table !== undefined, 'the page has no table of claims');
  const quick = quickFiles();
  for (const row of table.trimEnd().split('\n').slice(2)) {
    const [claim, proof, where] = row.split('|').slice(1);
    const places = namedPaths(where!);
    const hasQuickTest = quick.some((path) => places.some((place) => isInside(path, place)));
    const saysSo = proof!.includes('Only `make test-all` proves this claim');
    assert.equal(hasQuickTest, !saysSo, `${hasQuickTest ? 'a' : 'no'} quick test for:${claim}`);
  }
});
