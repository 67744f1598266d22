/** A bug can be planted whatever the layout of the code. It is an error if the code does not occur exactly once. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { type Mutant, type PlantedBug, withBug } from './planted-bug.ts';
import type { StoryLookup } from './simulation-process.ts';

const bugOf = (find: string): Parameters<typeof withBug>[1] => ({
  name: 'bug',
  file: 'x.ts',
  find,
  replace: 'y',
});

test('white space, comments and trailing commas are ignored', () => {
  const source = '/* f(a, b) */ const x = f(\n  a, // first\n  b,\n);';
  assert.equal(withBug(source, bugOf('f(a, b)')), '/* f(a, b) */ const x = y;');
});

test('code that occurs never or twice is an error, and part of a longer name does not match', () => {
  assert.throws(() => withBug('g(a);', bugOf('f(a)')), /of mutant "bug" occurs 0 times in x\.ts/);
  assert.throws(() => withBug('f(a); f( a );', bugOf('f(a)')), /occurs 2 times/);
  assert.equal(withBug('sync(); resync();', bugOf('sync')), 'y(); resync();');
});

test('each mutant of the repository has its own name, expects a named check, and can be planted in the code of today', async () => {
  const files = globSync('test/**/mutants.ts');
  assert.ok(files.length > 0);
  for (const file of files) {
    const url = pathToFileURL(resolve(file)).href;
    const { mutants } = (await import(url)) as { readonly mutants: readonly Mutant[] };
    assert.ok(mutants.length > 0, file);
    for (const { name, expects } of mutants)
      for (const unnamed of [
        '',
        'Expected values to be strictly equal:',
        'Expected values to be strictly deep-equal:',
      ])
        assert.doesNotMatch(unnamed, expects, `"${name}" expects any failed assertion`);
    assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length, `${file} has a name twice`);
    for (const bug of mutants.filter((one): one is PlantedBug => 'file' in one))
      assert.doesNotThrow(() => withBug(readFileSync(bug.file, 'utf8'), bug), file);
  }
});

test('the words of each mutant name exactly one story, if its mutation test plays stories', async () => {
  const runs = globSync('test/**/mutation-run.ts').filter((file) =>
    readFileSync(file, 'utf8').includes('function storyOf'),
  );
  assert.ok(runs.length > 0);
  for (const file of runs) {
    const url = pathToFileURL(resolve(file));
    const { storyOf } = (await import(url.href)) as { readonly storyOf: StoryLookup };
    const { mutants } = (await import(new URL('mutants.ts', url).href)) as {
      readonly mutants: readonly Mutant[];
    };
    // A lookup may load more stories, which can make earlier words ambiguous. So each lookup runs twice.
    for (const { words = [] } of [...mutants, ...mutants]) await storyOf(words);
  }
});
