// Soft and permanent deletions, and the ids that must outlast them.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { avroRecord, compacted, MemoryRegistry } from '../../../../test/sim/registry/memory-registry.ts';

const part = avroRecord('Part');
const whole = { ...avroRecord('R', 'p:Part'), references: [{ name: 'Part', subject: 'part', version: 1 }] };

test('a soft deletion hides a version but serves its id, and the same schema then gets a new version', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', part);
  await registry.refused('subjectNotSoftDeleted', 'DELETE /subjects/s?permanent=true');
  await registry.refused('versionNotSoftDeleted', 'DELETE /subjects/s/versions/1?permanent=true');
  assert.deepEqual(await registry.ok('DELETE /subjects/s'), [1]);
  await registry.refused('subjectSoftDeleted', 'DELETE /subjects/s');
  await registry.refused('versionSoftDeleted', 'DELETE /subjects/s/versions/1');
  await registry.refused('subjectNotFound', 'GET /subjects/s/versions/1');
  assert.deepEqual(await registry.ok('GET /subjects'), []);
  assert.deepEqual(await registry.ok('GET /subjects?deletedOnly=true'), ['s']);
  assert.equal((await registry.ok('POST /subjects/s?deleted=true', part))['deleted'], true);
  assert.equal((await registry.ok('GET /schemas/ids/1'))['schema'], part.schema);
  assert.equal(await registry.register('s', part), 1);
  assert.deepEqual(await registry.ok('GET /subjects/s/versions'), [2]);
});

test('an id is not assigned again after a permanent deletion and compaction', async () => {
  for (const path of ['s', 's/versions/1', ':.eu:s']) {
    const registry = new MemoryRegistry();
    const subject = path.split('/')[0]!;
    await registry.register(subject, part);
    await registry.purge(path);
    await registry.ok('DELETE /contexts/.eu');
    const loaded = new MemoryRegistry(compacted(registry.records));
    await loaded.refused('schemaNotFound', `GET /schemas/ids/1?subject=${subject}`);
    assert.deepEqual(await loaded.ok('GET /contexts'), ['.']);
    assert.equal(await loaded.register(subject, avroRecord('Other')), 2);
  }
});

test('skipped ids stay unused after compaction, also in a context that is created later', async () => {
  const registry = new MemoryRegistry();
  await registry.register('s', part);
  await registry.register(':.eu:s', part);
  registry.decide({ kind: 'skipIds', count: 100, mark: 'first' });
  registry.decide({ kind: 'skipIds', count: 1000, mark: 'second' });
  const loaded = new MemoryRegistry(compacted(registry.records));
  assert.equal(loaded.state.jumpTotal, 'second');
  assert.equal(await loaded.register('t', avroRecord('T')), 1102);
  assert.equal(await loaded.register(':.eu:t', avroRecord('T')), 1102);
  assert.equal(await loaded.register(':.new:t', avroRecord('T')), 1101);
});

test('a version cannot be deleted while a live version refers to it', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', part);
  await registry.register('s', whole);
  await registry.refused('referenceExists', 'DELETE /subjects/part');
  await registry.refused('referenceExists', 'DELETE /subjects/part/versions/latest');
  await registry.ok('DELETE /subjects/s');
  await registry.purge('part');
  await registry.refused('invalidSchema', 'POST /subjects/s/versions', whole);
  assert.equal((await registry.ok('GET /schemas/ids/2?format=resolved'))['schema'], whole.schema);
});

test('a validated topic with records protects its schemas and their references from permanent deletion', async () => {
  for (const validated of ['s', 'alias-of-s']) {
    const registry = new MemoryRegistry();
    await registry.register('part', part);
    await registry.register('s', whole);
    await registry.ok('PUT /config/alias-of-s', { alias: 's' });
    registry.protectingTopics.set(validated, 'orders');
    await registry.ok('DELETE /subjects/s');
    await registry.ok('DELETE /subjects/part');
    for (const path of ['s', 's/versions/1', 'part'])
      assert.match(
        await registry.refused('operationNotPermitted', `DELETE /subjects/${path}?permanent=true`),
        /"orders"/,
      );
    registry.protectingTopics.clear();
    assert.deepEqual(await registry.ok('DELETE /subjects/s?permanent=true'), [1]);
  }
});

test('the permanent deletion of a large subject takes several batches, and returns all versions', async () => {
  const registry = new MemoryRegistry();
  const subject = 's'.repeat(1000);
  for (let version = 1; version <= 500; version++)
    registry.append(
      { keytype: 'SCHEMA', subject, version, magic: 1 },
      { id: version, schema: '"int"', deleted: true },
    );
  const batches: number[] = [];
  registry.log.decide = async (change) => {
    batches.push(registry.nextOffset);
    return registry.decide(change);
  };
  assert.equal((await registry.ok<number[]>(`DELETE /subjects/${subject}?permanent=true`)).length, 500);
  assert.equal(batches.length, 3);
  assert.deepEqual(registry.state.counts, { subjects: 0, versions: 0, ids: 0, characters: 0 });
});

test('the number of a removed version is not used again while a soft-deleted schema refers to it', async () => {
  const registry = new MemoryRegistry();
  await registry.register('part', avroRecord('Part', 'old'));
  const references = [{ name: 'Part', subject: 'part', version: 1 }];
  const id = await registry.register('orders-value', { ...avroRecord('Order', 'p:Part'), references });
  await registry.ok('DELETE /subjects/orders-value');
  await registry.purge('part');
  const added = await registry.ok('POST /subjects/part/versions', avroRecord('Part', 'secret'));
  assert.doesNotMatch(JSON.stringify(await registry.ok(`GET /schemas/ids/${id}?format=resolved`)), /secret/);
  assert.equal(added['version'], 2);
});
