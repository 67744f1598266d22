/** The advice above the table of invalid objects. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { InvalidRow } from '../../broker/features/backups/real/invalid-objects.ts';
import { invalidTable, wideInvalidTable } from './invalid-table.ts';

const rowOf = (topic: string): InvalidRow => ({
  clusterId: 'shop',
  topic,
  topicId: topic,
  partition: 0,
  leaderEpoch: 0,
  firstOffset: 0,
  lastOffset: 1,
  invalidSince: '2026-01-01T00:00:00.000Z',
  keptUntil: '2026-01-08T00:00:00.000Z',
  key: 'object',
});

test('only the topics of users get the advice to export them', () => {
  for (const tableOf of [invalidTable, wideInvalidTable]) {
    const textOf = (...topics: string[]): string => tableOf(topics.map(rowOf));
    assert.doesNotMatch(textOf('__consumer_offsets'), /restore export/);
    assert.match(
      textOf('__consumer_offsets', 'orders'),
      /restore export.*\n.*kept list.*\n.*no export: __consumer_offsets\.\n/,
    );
    assert.match(textOf('__mine'), /restore export TOPIC`\.\n.*kept list.*\nCLUSTER/);
  }
});
