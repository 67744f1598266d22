/** Compaction cannot change objects. So a topic that may have records in the bucket does not become compacted, on any path. */
import assert from 'node:assert/strict';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { compactByRestart } from './compacted-by-default.ts';
import { takePoint } from './restore-stage.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';

const refusal = { message: /orders may have records in the bucket.*remote\.log\.delete\.on\.disable=true/s };
const allTopics = { 'local.retention.ms': '1000' };

function alter(
  { admin }: TieredStage,
  set: Readonly<Record<string, string>>,
  remove: readonly string[] = [],
): Promise<unknown> {
  return alterConfigs(
    admin.client,
    { type: 'topic', name: orders },
    { set: new Map(Object.entries(set)), remove },
  );
}

async function withObjects(stage: TieredStage, configs: Readonly<Record<string, string>>): Promise<void> {
  await stage.cluster.create(orders, [1, 2], configs);
  await stage.writeObjects(1, 1, 2);
}

scenario(
  'a tiered topic does not become compacted, also not by the default of the brokers',
  async (stage) => {
    await withObjects(stage, tiered);
    for (const policy of ['compact', 'compact,delete'])
      await assert.rejects(alter(stage, { 'cleanup.policy': policy }), refusal);
    await assert.rejects(stage.admin.set('broker', 'log.cleanup.policy', 'compact'), refusal);
    await alter(stage, { 'cleanup.policy': 'delete' });
    await stage.admin.set('broker', 'log.cleanup.policy', 'compact');
    await assert.rejects(alter(stage, {}, ['cleanup.policy']), refusal);
    await alter(stage, { 'remote.log.copy.disable': 'true' }, ['local.retention.ms']);
    await assert.rejects(alter(stage, { 'cleanup.policy': 'compact' }), refusal);
    await stage.assertWhole();
  },
);

for (const [how, turnOff] of Object.entries({
  'is tiered by caudal.remote.all.topics': () => Promise.resolve(),
  'has left caudal.remote.all.topics': (stage: TieredStage) =>
    alter(stage, { 'remote.storage.enable': 'false' }),
  'was tiered until caudal.remote.all.topics ended': ({ admin }: TieredStage) =>
    admin.set('broker', 'caudal.remote.all.topics', 'false'),
}))
  scenario(`a topic that ${how} does not become compacted, but other topics do`, async (stage) => {
    await stage.admin.set('broker', 'caudal.remote.all.topics', 'true');
    await withObjects(stage, allTopics);
    await turnOff(stage);
    await assert.rejects(alter(stage, { 'cleanup.policy': 'compact' }), refusal);
    await stage.cluster.create('plain', [1], { 'remote.storage.enable': 'false' });
    const change = { set: new Map([['cleanup.policy', 'compact']]), remove: [] };
    await alterConfigs(stage.admin.client, { type: 'topic', name: 'plain' }, change);
  });

const wayOut = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };

scenario(
  'with the settings that the refusal names, the records in the bucket go, and the topic is compacted',
  async (stage) => {
    await withObjects(stage, tiered);
    await alter(stage, { ...wayOut, 'cleanup.policy': 'compact' });
    await stage.cluster.until(() => [1, 2].every((id) => stage.cluster.log(id).logStartOffset === 2));
    await stage.cluster.until(() => stage.keys.length === 0);
  },
);

const tieredAgain = { 'remote.storage.enable': 'true', 'cleanup.policy': 'delete' };
const staleRefusal = { message: /orders was compacted after its records were uploaded/ };

scenario('a topic that was compacted after its uploads is not tiered again, on any path', async (stage) => {
  await stage.cluster.create(orders, [1, 2], { ...tiered, 'local.retention.ms': '600000' });
  await stage.write(2);
  await takePoint(stage);
  await alter(stage, { ...wayOut, 'cleanup.policy': 'compact' });
  await stage.sleep(10_000);
  assert.equal(stage.keys.length, 1, 'the object stays, because the disks have its records too');
  await assert.rejects(alter(stage, tieredAgain), staleRefusal);
  await alter(stage, { 'remote.storage.enable': 'true' });
  await assert.rejects(alter(stage, { 'cleanup.policy': 'delete' }), staleRefusal);
  await alter(stage, { 'cleanup.policy': 'delete' }, ['remote.storage.enable']);
  await assert.rejects(stage.admin.set('broker', 'caudal.remote.all.topics', 'true'), staleRefusal);
  await alter(stage, { 'remote.storage.enable': 'false' });
  await stage.admin.set('broker', 'caudal.remote.all.topics', 'true');
});

scenario('a topic that was only untiered, or only compacted, can be tiered', async (stage) => {
  await withObjects(stage, tiered);
  await alter(stage, wayOut);
  await alter(stage, tieredAgain);
  await stage.cluster.create('plain', [1]);
  for (const settings of [{ ...wayOut, 'cleanup.policy': 'compact' }, tieredAgain]) {
    const change = { set: new Map(Object.entries(settings)), remove: [] };
    await alterConfigs(stage.admin.client, { type: 'topic', name: 'plain' }, change);
  }
});

scenario(
  'a topic that is compacted already keeps its records in the bucket, until they are given up',
  async (stage) => {
    await withObjects(stage, tiered);
    await compactByRestart(stage);
    await stage.sleep(5_000);
    assert.match(stage.cluster.warnings.join('\n'), /a compacted partition has records in the bucket/);
    await stage.assertWhole();
    await alter(stage, { 'cleanup.policy': 'compact', 'delete.retention.ms': '1000' });
    await alter(stage, wayOut);
    await stage.cluster.until(() => stage.cluster.log(stage.leader).logStartOffset === 2);
    await assert.rejects(alter(stage, tieredAgain), staleRefusal);
  },
);
