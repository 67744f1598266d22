// The validation of records finds a GUID that the stored record lacks, without computing all GUIDs in the turn of a producer.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { MemoryRegistry } from '../../../test/sim/registry/memory-registry.ts';
import { RegistryDirectory } from './registry-directory.ts';

test('a GUID that no record has is found after the catch-up, also without a leader', async () => {
  const registry = new MemoryRegistry();
  registry.append({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }, { id: 1, schema: '"int"' });
  const { guid } = await registry.ok<{ guid: string }>('GET /schemas/ids/1');
  registry.log.catchUp = async () => ({ kind: 'unavailable', message: 'No leader.' });
  const directory = new RegistryDirectory(registry.log, { atEndOfTurn: (callback) => callback() });

  assert.equal(directory.schemaOf('', 1)?.text, '"int"');
  assert.equal(directory.schemaOf('', guid), undefined);
  assert.equal(await directory.catchUp(), 'No leader.');
  assert.equal(directory.schemaOf('', guid)?.text, '"int"');
  assert.ok(directory.belongsTo('s', guid));
});
