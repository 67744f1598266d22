/** The CSV that `--export` of an offset reset writes, and its warnings. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseOffsets } from '../group/offsets-csv.ts';
import { exportedOffsets } from './offset-reset.ts';

test('--export warns once of each group id that looks like a formula, and the file keeps the id', () => {
  const cases = { '=SUM(1,2)': 1, '+a': 1, '-a': 1, '@a': 1, 'a;=b': 1, 'a-b': 0, 'a@b': 0 };
  for (const [group, count] of Object.entries(cases)) {
    const offsets = [0, 1].map((partition) => ({ topic: '-t', partition, offset: 5 }));
    const rows = offsets.map(({ topic, partition, offset }) => [group, topic, partition, offset]);
    const { lines, warnings } = exportedOffsets(rows, true);
    assert.equal(warnings.length, count, group);
    assert.deepEqual(parseOffsets(lines.join('\n'), group).offsets, offsets);
    assert.deepEqual(exportedOffsets(rows, false), { lines: ['-t,0,5', '-t,1,5'], warnings: [] });
  }
});
