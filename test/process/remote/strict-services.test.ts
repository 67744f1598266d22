// A real broker uses buckets with the restrictions of real services: it uploads records, serves them, and writes a restore point.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { BucketStatus } from '../../../common/admin-api/bucket-status.ts';
import { startCaudal } from '../../support/caudal.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { type Restrictions, StrictS3 } from '../contract/strict-s3.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const services: readonly (readonly [string, Restrictions])[] = [
  ['allows one change of a key in a second', { limitsChanges: true }],
  ['does so, and refuses checksums', { limitsChanges: true, checksumRefusal: 501 }],
];

describe('a broker works with a server that', { concurrency: true }, () => {
  for (const [what, restrictions] of services)
    test(what, async (context) => {
      const server = await StrictS3.start(context, restrictions);
      const folder = await temporaryFolder('keys');
      context.after(() => removeFolder(folder));
      await writeFile(join(folder, 'keys'), 'AWS_ACCESS_KEY_ID=the-id\nAWS_SECRET_ACCESS_KEY=the-secret\n');
      const broker = await startCaudal({
        settings: {
          'caudal.remote.url': 's3://logs/shop',
          'caudal.remote.endpoint': server.endpoint,
          'caudal.remote.credentials': join(folder, 'keys'),
          'log.retention.check.interval.ms': '500',
        },
      });
      context.after(() => broker.remove());
      const { problem } = await eventually(
        async () => (await (await fetch(`http://${broker.admin}/v1/bucket`)).json()) as BucketStatus,
        ({ isTested }) => isTested,
      );
      assert.equal(problem?.message, undefined);
      assert.ok(server.refusals.includes('TooManyRequests'));
      assert.ok(![...server.objects.keys()].some((key) => key.includes('/tests/')));

      const caudal = caudalFor(broker.bootstrap);
      const tiered = ['--config', 'remote.storage.enable=true', '--config', 'local.retention.ms=1'];
      await succeeds(caudal, ['topic', 'create', 'clicks', '--partitions', '1', ...tiered]);
      await succeeds(caudal, ['produce', 'clicks'], { input: 'a\nb\n' });
      await eventually(
        () => logBytesIn(join(broker.dataFolder, 'clicks-0')),
        (bytes) => bytes === 0,
      );
      assert.equal(await succeeds(caudal, ['consume', 'clicks', '--from', 'start', '--max', '2']), 'a\nb\n');
      assert.match(await succeeds(caudal, ['restore', 'point', '-o', 'json']), /"failedPartitions": ?0/);
    });
});
