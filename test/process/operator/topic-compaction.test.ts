// A tiered Topic cannot become compacted. Its condition names the way out, which works through the resource too. The broker is a real process.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';

import { startCaudal } from '../../support/caudal.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { StrictS3 } from '../contract/strict-s3.ts';
import { TopicOperator } from './topic-operator.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

test('a tiered Topic is compacted only when it gives up the bucket, and is then not tiered again', async (context) => {
  const server = await StrictS3.start(context, {});
  const folder = await temporaryFolder('keys');
  context.after(() => removeFolder(folder));
  await writeFile(join(folder, 'keys'), 'AWS_ACCESS_KEY_ID=the-id\nAWS_SECRET_ACCESS_KEY=the-secret\n');
  const broker = await startCaudal({
    settings: {
      'caudal.remote.url': 's3://logs/shop',
      'caudal.remote.endpoint': server.endpoint,
      'caudal.remote.credentials': join(folder, 'keys'),
    },
  });
  context.after(() => broker.remove());
  const operator = new TopicOperator([broker]);
  context.after(() => operator.stop());
  const caudal = caudalFor(broker.bootstrap);

  const tiered = { 'remote.storage.enable': 'true' };
  operator.create('clicks', { partitions: 1, config: tiered });
  await operator.untilReady('clicks');
  await succeeds(caudal, ['produce', 'clicks'], { input: 'a\n' });
  await succeeds(caudal, ['restore', 'point', '-o', 'json']);

  operator.edit('clicks', { config: { ...tiered, 'cleanup.policy': 'compact' } });
  await operator.untilReady('clicks', 'False InvalidConfig');
  assert.match(operator.message('clicks'), /records in the bucket.*remote\.log\.delete\.on\.disable=true/);

  const wayOut = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
  operator.edit('clicks', { config: { ...wayOut, 'cleanup.policy': 'compact' } });
  await operator.untilReady('clicks');

  operator.edit('clicks', { config: tiered });
  await operator.untilReady('clicks', 'False InvalidConfig');
  assert.match(operator.message('clicks'), /was compacted after its records were uploaded/);
});
