// The section of the runbook about a schema registry that is not ready.

import assert from 'node:assert/strict';
import { caudalPeer } from '../../support/caudal.ts';
import {
  askRegistry,
  avroOf,
  batchOfPairs,
  confluentVersion,
  fillSchemasTopic,
  registerOn,
  schemaWithId,
} from '../../support/schemas/stored-schemas.ts';
import { eventually, inImage, scenario, succeed } from './section.ts';
import { addBystanders, bystanderSettings } from './bystanders.ts';

scenario('The schema registry is not ready', async (page, context) => {
  const settings = { ...(await bystanderSettings()), 'caudal.topic.undelete.ms': '3600000' };
  const off = await caudalPeer({ settings, program: inImage() });
  const on = await caudalPeer({ settings, program: inImage(), dataFolder: off.dataFolder, registry: true });
  context.after(async () => {
    await on.remove();
    await off.remove();
  });
  const whileOff = async (...lines: readonly string[]): Promise<void> => {
    await on.stop();
    await off.start();
    for (const line of lines) await succeed(off, line);
    await off.stop();
    await on.start();
  };
  const sees = (message: string): Promise<void> =>
    eventually(async () => page.sees(await page.run(on, 'caudal check ready'), message));

  await off.start();
  await fillSchemasTopic(
    off.bootstrap,
    [batchOfPairs([confluentVersion('Old', 1, 7, avroOf('Old'))])],
    'delete',
  );
  await off.stop();
  await on.start();
  const checkBystanders = await addBystanders(() => [on]);
  await sees('has cleanup.policy=delete');
  assert.equal((await askRegistry(on, '/subjects/New/versions', avroOf('New'))).status, 500);
  await page.run(on, 'caudal topic alter _schemas --config cleanup.policy=compact');
  assert.equal(await registerOn(on, 'New'), 8);

  await whileOff('caudal topic delete _schemas --yes');
  await sees('was deleted, and is still kept');
  await page.run(on, 'caudal topic undelete _schemas');
  assert.equal(await schemaWithId(on, 7), avroOf('Old'));

  await whileOff('caudal topic alter _schemas --partitions 2');
  await sees('has N partitions');
  await checkBystanders();
});
