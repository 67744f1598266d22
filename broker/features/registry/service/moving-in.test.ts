// What Confluent's server has stored keeps its id, its GUID and its meaning: in a topic that is taken over, and in an import.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { avroRecord, MemoryRegistry } from '../../../../test/sim/registry/memory-registry.ts';

const schema = '"int"';
const key = { keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 };
const domainRules = [{ name: 'a', type: 'CEL' }];
const owned = { metadata: { properties: { owner: 'shop' } } };

/** Confluent's Java client 8.3.1 has computed the first GUID of each contract, and Caudal 0.2.0 the second one. */
const contracts: readonly (readonly [contract: object, guid: string, earlierGuid: string])[] = [
  [owned, '0e520e15-b079-b9cd-b293-106b59e3f86e', '596771c3-55f0-bdbb-a34e-1e74f2778cc6'],
  [
    {
      metadata: {
        tags: { 'R.b': ['Z', 'PII'], 'R.a': [] },
        properties: { 9: 'nine', 10: 'ten', é: '' },
        sensitive: ['9'],
      },
    },
    '4923b1b1-c0cc-2be5-ba8a-fb894760998b',
    'fcf5476f-693c-b864-e4dc-983fb1dd3f2f',
  ],
  [{ metadata: {} }, '1d1d1f70-2ee5-5e03-8ce5-4f3b6703c50f', 'ef524ea1-b91e-7317-3d93-8ade36c1db32'],
  [{ ruleSet: {} }, '1d1d1f70-2ee5-5e03-8ce5-4f3b6703c50f', 'ef524ea1-b91e-7317-3d93-8ade36c1db32'],
  [
    { ruleSet: { domainRules } },
    '07bf3260-e26d-8791-2ca2-0f1084b101e5',
    'fe48c4c7-36fa-fbaf-483e-a06935ecbe20',
  ],
  [
    { ruleSet: { domainRules, enableAt: 'NONE' } },
    '17672190-b162-ed08-cb9d-3e4ae8caa4e5',
    'fe48c4c7-36fa-fbaf-483e-a06935ecbe20',
  ],
  [
    {
      metadata: {},
      ruleSet: {
        encodingRules: [{ name: 'e', type: 'ENCRYPT_PAYLOAD', disabled: true }],
        domainRules: [
          {
            name: 'd',
            doc: 'why',
            kind: 'CONDITION',
            mode: 'READ',
            type: 'CEL',
            tags: ['B', 'A'],
            params: { 2: 'x', 11: 'y' },
            expr: 'true',
            onSuccess: 'NONE',
            onFailure: 'DLQ',
          },
        ],
        migrationRules: [{ name: 'm', mode: 'UPGRADE', type: 'JSONATA' }],
      },
    },
    '93104d5d-4b43-20fe-e8f8-67d620f3a66d',
    '139a9d62-5d30-5d25-5e24-0b8cc9eedfe3',
  ],
];

function storing(value: object): MemoryRegistry {
  const registry = new MemoryRegistry();
  assert.equal(registry.append(key, { id: 7, schema, ...value }), 'applied');
  return registry;
}

async function importing(): Promise<MemoryRegistry> {
  const registry = new MemoryRegistry();
  await registry.ok('PUT /mode', { mode: 'IMPORT' });
  return registry;
}

/** The first GUID is the one that the id 7 shows. A soft deletion writes the record again, and a permanent one ends all GUIDs. */
async function assertGuids(registry: MemoryRegistry, ...guids: readonly string[]): Promise<void> {
  await registry.ok('DELETE /subjects/s/versions/1');
  for (const loaded of [
    new MemoryRegistry(registry.records.slice(0, -1)),
    new MemoryRegistry(registry.records.slice(-1)),
    registry,
  ]) {
    assert.equal((await loaded.ok('GET /schemas/ids/7'))['guid'], guids[0]);
    for (const guid of guids) {
      assert.equal((await loaded.ok(`GET /schemas/guids/${guid}`))['guid'], guid);
      assert.deepEqual(await loaded.ok(`GET /schemas/guids/${guid}/ids`), [{ context: '.', id: 7 }]);
    }
  }
  await registry.ok('DELETE /subjects/s/versions/1?permanent=true');
  for (const guid of guids) assert.deepEqual(registry.state.schemasOfGuid(guid), []);
}

test("a stored or imported schema has Confluent's GUID, and is also found by that of 0.2.0", async () => {
  for (const [contract, guid, earlierGuid] of contracts) {
    await assertGuids(storing(contract), guid, earlierGuid);
    const registry = await importing();
    await registry.register('s', { id: 7, schema, ...contract });
    await assertGuids(registry, guid, earlierGuid);
  }
});

test("a schema that 0.2.0 has written keeps its GUID and its id, and is also found by Confluent's", async () => {
  const [contract, guid, earlierGuid] = contracts[0]!;
  await assertGuids(storing({ ...contract, guid: earlierGuid }), earlierGuid, guid);
  const body = await storing({ ...contract, guid: earlierGuid }).ok('POST /subjects/t/versions', {
    schema,
    ...contract,
  });
  assert.deepEqual([body['id'], body['guid']], [7, earlierGuid]);
  assert.equal(
    (await new MemoryRegistry().ok('POST /subjects/t/versions', { schema, ...contract }))['guid'],
    guid,
  );
});

test('a record with encrypted metadata has the GUID of its field md5', async () => {
  const guid = 'fbff0e15-b079-b9cd-b293-106b59e3f86e';
  const md5 = Buffer.from(guid.replaceAll('-', ''), 'hex').toString('base64');
  const metadata = { properties: { __enc__: 'true', owner: 'c2VjcmV0' }, sensitive: ['owner'] };
  await assertGuids(storing({ metadata, md5 }), guid);
});

test('an import keeps a given GUID, unless another text has it', async () => {
  const registry = await importing();
  const guid = '11111111-2222-3333-4444-555555555555';
  await registry.ok(`POST /subjects/s/versions?guid=${guid}`, { id: 7, schema });
  await registry.refused('operationNotPermitted', `POST /subjects/t/versions?guid=${guid}`, {
    id: 8,
    schema: '"long"',
  });
  await registry.refused('badRequest', 'POST /subjects/t/versions?guid=7', { id: 8, schema: '"long"' });
  await assertGuids(registry, guid);
});

test('two contracts with the same hash of Confluent get different GUIDs, and each finds its own', async () => {
  const registry = new MemoryRegistry();
  const bodies = [{ a: 'bc' }, { ab: 'c' }].map((properties) => ({ schema, metadata: { properties } }));
  for (const subject of ['s', 't'])
    for (const [index, body] of bodies.entries()) {
      const { id, guid } = await registry.ok<{ id: number; guid: string }>(
        `POST /subjects/${subject}/versions`,
        body,
      );
      assert.equal(id, index + 1);
      assert.deepEqual(await registry.ok(`GET /schemas/guids/${guid}/ids`), [{ context: '.', id }]);
    }
});

test('enableAt is read from a record, is a part of the identity, and is merged with the config', async () => {
  const registry = storing({ ruleSet: { domainRules, enableAt: 'NONE' } });
  const enabledAt = async (line: string, body?: object): Promise<unknown[]> => {
    const { id, ruleSet } = await registry.ok<{ id: number; ruleSet: { enableAt?: string } }>(line, body);
    return [id, ruleSet.enableAt];
  };
  const register = 'POST /subjects/s/versions';
  assert.deepEqual(await enabledAt('GET /subjects/s/versions/1'), [7, 'NONE']);
  assert.deepEqual(await enabledAt(register, { schema: '"long"' }), [8, 'NONE']);
  assert.deepEqual(await enabledAt(register, { schema: '"long"', ruleSet: { domainRules } }), [9, undefined]);
  await registry.ok('PUT /config/s', {
    defaultRuleSet: { enableAt: 'ALL' },
    overrideRuleSet: { enableAt: 'GATEWAY' },
  });
  assert.deepEqual(await enabledAt(register, { schema: '"double"' }), [10, 'GATEWAY']);
});

test('a rule is found with the kind and the mode that Java adds', async () => {
  const registry = storing({ ruleSet: { domainRules } });
  const ruleSet = { domainRules: [{ ...domainRules[0], kind: 'TRANSFORM', mode: 'WRITEREAD' }] };
  assert.equal((await registry.ok('POST /subjects/s', { schema, ruleSet }))['id'], 7);
});

test('an import may name a reference twice, and a new schema may not', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part'));
  const reference = { name: 'Part', subject: 'part', version: 1 };
  const body = { ...avroRecord('R', 'p:Part'), references: [reference, reference] };
  await registry.refused('invalidSchema', 'POST /subjects/s/versions', body);
  await registry.ok('PUT /mode/s', { mode: 'IMPORT' });
  assert.equal(await registry.register('s', { ...body, id: 7 }), 7);
});

test('an import may refer to a soft-deleted version, which then cannot be removed', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part'));
  await registry.ok('DELETE /subjects/part');
  const reference = { name: 'Part', subject: 'part', version: 1 };
  const body = { ...avroRecord('R', 'p:Part'), references: [reference] };
  await registry.refused('invalidSchema', 'POST /subjects/s/versions', body);
  await registry.ok('PUT /mode/s', { mode: 'IMPORT' });
  const references = [reference, { ...reference, version: 2 }];
  await registry.refused('invalidSchema', 'POST /subjects/s/versions', { ...body, references, id: 7 });
  assert.equal(await registry.register('s', { ...body, id: 7 }), 7);
  for (const path of ['part', 'part/versions/1'])
    await registry.refused('referenceExists', `DELETE /subjects/${path}?permanent=true`);
});

test('the id of a stored empty subject is served, and its deletion keeps the config of the registry', async () => {
  const registry = new MemoryRegistry();
  assert.equal(registry.append({ ...key, subject: '' }, { id: 7, schema }), 'applied');
  await registry.ok('PUT /config', { compatibility: 'FULL' });
  assert.equal((await registry.ok('GET /schemas/ids/7'))['schema'], schema);
  await registry.purge(':.:');
  assert.deepEqual(await registry.ok('GET /config'), { compatibilityLevel: 'FULL' });
});
