// The topic `_schemas` among administrators and other programs: its protection, wrong settings, and a registry that is only partly on.

import assert from 'node:assert/strict';
import { createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import {
  assertFails,
  compact,
  registration,
  type RegistryFixture,
  schemaOf,
  schemas,
  scenario,
} from './registry-fixture.ts';

const isOff = true;
const owned = { message: /_schemas cannot .* while the schema registry is on/ };

async function produce(
  { cluster }: RegistryFixture,
  records: readonly (readonly [object, object | null])[],
): Promise<void> {
  const producer = await cluster.client.producer(schemas);
  const bytesOf = (value: object): Uint8Array => Buffer.from(JSON.stringify(value));
  const timestamp = cluster.machine(1).clock.wall();
  for (const [key, value] of records)
    await producer.send(0, { key: bytesOf(key), value: value && bytesOf(value), headers: [], timestamp });
  await producer.flush();
}

const stored = (name: string, id: number): readonly [object, object] => [
  { keytype: 'SCHEMA', subject: name, version: 1, magic: 1 },
  { subject: name, version: 1, id, schemaType: 'JSON', schema: schemaOf(name), deleted: false },
];

scenario(
  'in a rolling change, the topic is protected from the first broker with a registry to the last one',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(schemas, [1], compact);
    await produce(fixture, [stored('Old', 7)]);
    await fixture.roll('on', [3]);
    await assert.rejects(produce(fixture, [stored('Forged', 7)]), owned);
    assert.match((await deleteTopics(admin.client, [schemas]))[0]!.error!.message, owned.message);
    const reason =
      /Broker 1 leads the topic _schemas, but has no schema registry\. Set caudal\.registry\.listener/;
    assertFails(await fixture.ask(3, registration('New')), reason);
    assertFails(await fixture.lookUp(3, 7), reason);
    assert.match(fixture.health(3), reason);
    await fixture.roll('on', [1]);
    await fixture.assertServed(7, 'Old', [1, 3]);
    assert.equal(await fixture.register(3, 'New'), 8);
    await fixture.roll('off', [1]);
    await fixture.assertServed(8, 'New', [3]);
    await assert.rejects(produce(fixture, [stored('Forged', 7)]), owned);
    await fixture.roll('off', [3]);
    await produce(fixture, [stored('Later', 9)]);
  },
  { isOff },
);

scenario(
  'a replica serves its ids while the leader has no registry',
  async (fixture) => {
    await fixture.cluster.create(schemas, [1, 2], compact);
    await produce(fixture, [stored('Old', 7)]);
    await fixture.roll('on', [2]);
    await fixture.cluster.world.sleep(2_000);
    assert.equal(fixture.leader, 1);
    await fixture.assertServed(7, 'Old', [2]);
  },
  { isOff },
);

scenario(
  'a client that asks for the metadata of _schemas does not create it with the defaults',
  async (fixture) => {
    const topics = [metadataRequestTopic({ name: schemas })];
    const request = metadataRequest({ topics, allowAutoTopicCreation: true });
    const answer = await fixture.client.ask(1, { api: metadataApi, version: 12, request });
    assert.notEqual(answer.topics[0]!.errorCode, 0);
    assert.deepEqual(fixture.cluster.partitions(schemas), []);
    assert.equal(await fixture.register(1, 'First'), 1);
  },
);

scenario(
  'a topic with cleanup.policy=delete is read-only until it is repaired, and loses no records to DeleteRecords',
  async (fixture) => {
    await fixture.cluster.create(schemas, [1]);
    await produce(fixture, [stored('Old', 7)]);
    await fixture.roll('on');
    await fixture.assertServed(7, 'Old');
    assert.equal(await fixture.register(2, 'Old'), 7);
    assertFails(await fixture.ask(2, registration('New')), /has cleanup\.policy=delete/);
    assert.match(fixture.health(2), /^degraded .*read-only until the topic has cleanup\.policy=compact/);
    assert.equal(
      errorName((await fixture.client.at(1).deleteRecords(schemas, -1)).errorCode),
      'POLICY_VIOLATION',
    );
    await fixture.setOnTopic(compact);
    await fixture.cluster.until(() => [1, 2].every((id) => fixture.health(id) === 'ok'));
    assert.equal(await fixture.register(2, 'New'), 8);
  },
  { isOff },
);

for (const policy of ['delete', 'compact,delete'])
  scenario(
    `retention deletes no schema while the registry is on (cleanup.policy=${policy})`,
    async (fixture) => {
      const { cluster } = fixture;
      await cluster.create(schemas, [1, 2], { 'cleanup.policy': policy });
      await produce(fixture, [stored('Old', 7)]);
      await fixture.roll('on');
      await fixture.setOnTopic({ 'retention.ms': '1000', 'retention.bytes': '1' });
      await cluster.world.sleep(10_000);
      const starts = (): number[] => [1, 2].map((id) => cluster.log(id, schemas).logStartOffset);
      assert.deepEqual(starts(), [0, 0]);
      await fixture.roll('on', [3]);
      await fixture.assertServed(7, 'Old');
      await fixture.roll('off');
      await cluster.until(() => starts().every((start) => start > 0));
    },
    { isOff, settings: ['log.retention.check.interval.ms=1000'] },
  );

scenario(
  'a topic with several partitions makes the registry unavailable, and the brokers serve',
  async (fixture) => {
    const topic = {
      name: schemas,
      partitions: 3,
      replicationFactor: 3,
      configs: new Map(Object.entries(compact)),
    };
    await createTopics(fixture.admin.client, [topic]);
    await fixture.roll('on');
    assertFails(await fixture.ask(1, registration('New')), /has 3 partitions/);
    assertFails(await fixture.lookUp(2, 1), /has 3 partitions/);
    assert.match(fixture.health(3), /^degraded .*has 3 partitions/);
    await fixture.cluster.client.produce('orders', ['one']);
  },
  { isOff },
);

const withoutAdoption = { settings: ['caudal.registry.adopt.topic=false'] };

scenario(
  'a registry that adopts no topic serves that of another registry, and leaves it to that program until it is handed over',
  async (fixture) => {
    await fixture.cluster.create(schemas, [1], compact);
    await produce(fixture, [stored('Foreign', 7)]);
    await fixture.assertServed(7, 'Foreign');
    assert.equal(await fixture.register(2, 'Foreign'), 7);
    assertFails(await fixture.ask(2, registration('New')), /belongs to another registry/);
    assert.equal(fixture.health(1), 'ok');
    await produce(fixture, [stored('Later', 8)]);
    await fixture.setOnTopic({ 'caudal.registry.owned': 'true' });
    await fixture.cluster.world.sleep(1_000);
    assert.equal(await fixture.register(2, 'New'), 9);
    await assert.rejects(produce(fixture, [stored('Forged', 9)]), owned);
  },
  withoutAdoption,
);

scenario(
  'a registry that adopts no topic protects only the topic that it has created',
  async (fixture) => {
    const { client } = fixture.admin;
    await fixture.cluster.create(schemas, [1]);
    assert.equal((await deleteTopics(client, [schemas]))[0]!.error, undefined);
    await fixture.cluster.world.sleep(1_000);
    const id = await fixture.register(2, 'First');
    await assert.rejects(produce(fixture, [stored('Forged', id)]), owned);
    assert.match((await deleteTopics(client, [schemas]))[0]!.error!.message, owned.message);
  },
  withoutAdoption,
);
