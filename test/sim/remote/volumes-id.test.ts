// `caudal.remote.volumes.id` tells a node what its file system cannot: if its folder is a restored one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreStateOf } from '../../../broker/core/metadata/feature-records/restore-state.ts';
import { schemaLossesOf } from '../../../broker/core/metadata/feature-records/schemas-topic.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

const outcomes = {
  restart: { skips: 0, isCopy: false, schemaLosses: 0 },
  reboot: { skips: 1, isCopy: false, schemaLosses: 0 },
  copy: { skips: 1, isCopy: true, schemaLosses: 1 },
};

const settingsWith = (id: string): string[] => [
  `caudal.remote.volumes.id=${id}`,
  'caudal.registry.listener=:8081',
];

for (const [before, after, inode, outcome] of [
  ['a', 'a', 'the same', 'restart'],
  ['a', 'b', 'the same', 'copy'],
  ['a', 'a', 'another', 'reboot'],
  ['', 'a', 'the same', 'reboot'],
  ['a', '', 'the same', 'reboot'],
  ['', 'a', 'another', 'copy'],
] as const)
  test(`a start with ${inode} inode and the id "${after}" after "${before}" counts as a ${outcome}`, async () => {
    const world = new SimWorld(1);
    world.addBucket();
    const first = world.machine('10.0.0.1');
    const { cluster } = new SimClient(world.machine('10.0.0.9'), first);
    await world.run(async () => {
      await startBroker(first, { settings: settingsWith(before) });
      const layout = { partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact' } };
      await cluster.askAdmin(createTopicsApi, createTopicsOf(['_schemas'], layout));
      await takeRestorePoint(cluster);
      first.kill();
      const next = inode === 'another' ? world.machine('10.0.0.2') : first;
      next.rollBack(first.disk);
      const broker = await startBroker(next, { settings: settingsWith(after) });
      const image = broker.metadata.image();
      const { skips, copiedInTerm } = restoreStateOf(image);
      const found = { skips, isCopy: copiedInTerm > 0, schemaLosses: schemaLossesOf(image) };
      assert.deepEqual(found, outcomes[outcome]);
    });
  });
