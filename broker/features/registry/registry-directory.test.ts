// The validation of records finds a GUID that the stored record lacks, without computing all GUIDs in the turn of a producer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemTimers } from '../../../common/os/timers.ts';

import { MemoryRegistry } from '../../../test/sim/registry/memory-registry.ts';
import { RegistryDirectory } from './registry-directory.ts';

test('a GUID that no record has is found after the catch-up, also without a leader', async () => {
  const registry = new MemoryRegistry();
  registry.append({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }, { id: 1, schema: '"int"' });
  const { guid } = await registry.ok<{ guid: string }>('GET /schemas/ids/1');
  registry.log.catchUp = async () => ({ kind: 'unavailable', message: 'No leader.' });
  const directory = new RegistryDirectory(registry.log, systemTimers);

  assert.equal(directory.schemaOf('', 1)?.text, '"int"');
  assert.equal(directory.schemaOf('', guid), undefined);
  assert.deepEqual(await directory.catchUp(), { kind: 'unavailable', message: 'No leader.' });
  assert.equal(directory.schemaOf('', guid)?.text, '"int"');
  assert.ok(directory.belongsTo('s', guid));
});

test('an id belongs to each subject that has its content, also if their GUIDs differ', async () => {
  const registry = new MemoryRegistry();
  const guid = '11111111-2222-3333-4444-555555555555';
  for (const [subject, value] of [
    ['other', { id: 1, schema: '"long"' }],
    ['old', { id: 1, schema: '"int"' }],
    ['new', { id: 1, schema: '"int"', guid }],
  ] as const)
    registry.append({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }, value);
  const directory = new RegistryDirectory(registry.log, systemTimers);
  await directory.catchUp();

  for (const handle of [1, guid])
    assert.deepEqual(
      ['other', 'old', 'new'].filter((subject) => directory.belongsTo(subject, handle)),
      ['old', 'new'],
    );
});
