/** The ways into the manual work: the index has each page, and the pages and headings that messages, the console and the chart name exist. */
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import test from 'node:test';

import { type SourceFile, trackedFiles } from '../../support/repository.ts';
import { anchorsOf, headingsOf } from './markdown.ts';

const files = trackedFiles();
const pages = new Map(files.filter(({ path }) => path.endsWith('.md')).map(({ path, text }) => [path, text]));
const index = 'docs/README.md';

function linkedFrom(page: string): string[] {
  const links = pages.get(page)!.matchAll(/\]\(([\w./-]+\.md)[#)]/g);
  return Array.from(links, ([, target]) => posix.join(posix.dirname(page), target!));
}

/** Finds paths from the root, with an optional anchor. A path inside a URL belongs to another project. */
const mentionsIn = (text: string): string[] => text.match(/(?<!\w\/)docs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? [];

function exists(mention: string): boolean {
  const [path, anchor] = mention.split('#');
  const page = pages.get(path!);
  return page !== undefined && (anchor === undefined || anchorsOf(page).includes(anchor));
}

const deadMentions = ({ path, text }: SourceFile): string[] =>
  mentionsIn(text)
    .filter((mention) => !exists(mention))
    .map((mention) => `${path}: ${mention}`);

test('the README links to the index, and the index to each page of the manual', () => {
  assert.ok(linkedFrom('README.md').includes(index));
  const listed = new Set([index, ...linkedFrom(index)]);
  assert.deepEqual(
    [...pages.keys()].filter((path) => path.startsWith('docs/') && !listed.has(path)),
    [],
  );
});

test('each page and heading that a message, the chart, an example or a comment names exists', () => {
  const text = `${index}#reference ${index}#gone (see docs/gone.md) https://example.org/docs/other.md`;
  assert.deepEqual(deadMentions({ path: 'a.ts', text }), [`a.ts: ${index}#gone`, 'a.ts: docs/gone.md']);
  // The tests of rules invent pages, and the tests of releases read the pages of older trees.
  const checked = files.filter(({ path }) => !/^test\/(?:rules|process\/releases)\//.test(path));
  assert.deepEqual(checked.flatMap(deadMentions), []);
});

test('the runbook has each heading that the API of the console returns', () => {
  const named = files
    .filter(({ path }) => path.startsWith('console/server/'))
    .flatMap(({ text }) =>
      Array.from(text.matchAll(/runbookSection: '([^']+)'/g), ([, heading]) => heading!),
    );
  assert.ok(named.length > 0, 'no heading was found in the console');
  const headings = headingsOf(pages.get('docs/operate/runbook.md')!);
  assert.deepEqual(
    named.filter((heading) => !headings.includes(heading)),
    [],
  );
});
