// The precedence of client quotas.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { QuotaTable } from './client-quotas.ts';

/** As in the documentation of Kafka, the most specific first. Null is the default. */
const precedence = [
  ['ada', 'till'],
  ['ada', null],
  ['ada', undefined],
  [null, 'till'],
  [null, null],
  [null, undefined],
  [undefined, 'till'],
  [undefined, null],
] as const;

test('the most specific quota applies, for every combination of the eight kinds of entities', () => {
  for (let present = 0; present < 256; present++) {
    const table = new QuotaTable();
    table.set('bob', undefined, 99);
    table.set('ada', 'other', 99);
    const levels = [...precedence.entries()].filter(([level]) => (present >> level) & 1);
    for (const [level, [user, clientId]] of levels) table.set(user, clientId, level + 1);
    const [first] = levels;
    assert.deepEqual(
      table.match('ada', 'till'),
      first && {
        rate: first[0] + 1,
        user: first[1][0] === undefined ? undefined : 'ada',
        clientId: first[1][1] === undefined ? undefined : 'till',
      },
    );
  }
});
