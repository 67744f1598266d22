/** Runs the programs in examples/ that need only Node and a few seconds, and tests the script that starts them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { examples, runCommand, testExamples } from './examples.ts';

testExamples(examples.filter(({ isShort }) => isShort));

test('examples/run rejects an unknown name and lists all examples', async () => {
  const { code, output } = await runCommand('examples/run no-such-example');
  assert.equal(code, 2);
  for (const { name } of examples) assert.ok(output.includes(name), name);
});
