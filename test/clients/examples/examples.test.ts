/** Checks that no program in examples/ is forgotten. The long form runs those that examples-short.test.ts leaves out. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { root } from '../../support/repository.ts';
import { commandsOf, examples, testExamples } from './examples.ts';

/** The folders `kubernetes`, `pytest` and `tutorial` have test files of their own. */
const folders = readdirSync(join(root, 'examples'), { withFileTypes: true }).filter(
  (entry) => entry.isDirectory() && !['kubernetes', 'pytest', 'tutorial'].includes(entry.name),
);

test('every folder of examples/ is tested, with every command of its README', () => {
  assert.deepEqual(
    folders.map((entry) => entry.name).toSorted(),
    examples.map(({ name }) => name).toSorted(),
  );
  for (const { name, breaks } of examples) {
    const options = ['', ...Object.keys(breaks).map((option) => ` ${option}`)];
    assert.deepEqual(
      commandsOf(name),
      options.map((option) => `examples/run ${name}${option}`),
    );
  }
});

if (isLongForm) testExamples(examples.filter(({ isShort }) => isShort === undefined));
