// The table of `make test-costs`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { costTable } from './costs.ts';

test('the table has the most expensive files and suites first, and the sum of all files', () => {
  const costs = {
    'broker/log/a.test.ts': 6,
    'broker/b.test.ts': 7,
    'test/sim/mirror/copy/c.test.ts': 10,
    'cli/d.test.ts': 1,
  };
  assert.deepEqual(costTable(costs, 2).split('\n'), [
    'Files:',
    '    10 s  test/sim/mirror/copy/c.test.ts',
    '     7 s  broker/b.test.ts',
    '',
    'Suites:',
    '    13 s  broker',
    '    10 s  test/sim/mirror',
    '',
    '    24 s  of CPU time in all 4 files',
  ]);
});
