/** The names of failed tests are found in a report, and the failures of an unstable test are counted over several runs. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { removeFolder, run, temporaryFolder } from '../test/support/process.ts';
import { failedTests } from './repeat-test.ts';

test('a failed test is reported with its suites, and a suite that failed by itself is reported alone', () => {
  const tap = [
    '# Subtest: outer',
    '        not ok 1 - first # time=1',
    '        ok 2 - second',
    '    not ok 1 - inner',
    '    not ok 2 - third',
    'not ok 1 - outer',
    'not ok 2 - alone',
  ];
  assert.deepEqual(failedTests(tap.join('\n')), ['outer > inner > first', 'outer > third', 'alone']);
});

test('failures are counted over all runs, and the output of the first one is printed', async () => {
  const folder = await temporaryFolder('repeat');
  try {
    const file = join(folder, 'x.test.mjs');
    const seen = JSON.stringify(join(folder, 'runs'));
    await writeFile(
      file,
      `import { test } from 'node:test';
       import { appendFileSync, readFileSync } from 'node:fs';
       appendFileSync(${seen}, 'x');
       test('always', () => undefined);
       test('not twice', () => { if (readFileSync(${seen}).length === 2) throw new Error('second run'); });`,
    );
    const script = fileURLToPath(new URL('repeat-test.ts', import.meta.url));
    const { code, stdout } = await run(process.execPath, [script, file, '--times', '3', '--load', '1']);
    const text = stdout.toString();
    assert.equal(code, 1, text);
    assert.match(text, /Error: second run|error: 'second run'/);
    assert.match(text, /1 of 3 runs failed\n1 × not twice\n$/);
  } finally {
    await removeFolder(folder);
  }
});
