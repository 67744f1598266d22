// The queue of the writer. The stories in test/sim/registry test its decisions and commits on whole brokers.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import { SchemasWriter, type SchemasWriterOptions } from './schemas-writer.ts';

test('an unexpected error fails only its own command, and the writer goes on with the next one', async () => {
  const writer = new SchemasWriter({} as SchemasWriterOptions);
  const broken = {
    get hasEnded(): boolean {
      throw new RangeError('unexpected');
    },
  };
  const first = writer.probe(broken as PartitionLeader);
  const second = writer.probe({ hasEnded: true } as PartitionLeader);
  await assert.rejects(first, RangeError);
  assert.match((await second)!.message, /leader of the topic _schemas has changed/);
});
