// Runs the contract tests of the port of a bucket with two real S3 servers.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { after, test } from 'node:test';
import { openBucket } from '../../../broker/process/bucket.ts';
import { skipWithoutConda } from '../../support/programs/conda-package.ts';
import { BucketProxy } from '../../support/programs/s3/bucket-proxy.ts';
import { garage } from '../../support/programs/s3/garage.ts';
import { type S3Program, S3Server } from '../../support/programs/s3/s3-server.ts';
import { seaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { failsWith, get, objectStoreContract, put } from '../../support/object-store.contract.ts';

const skip = await skipWithoutConda('the S3 servers');
const servers = new Map<S3Program, Promise<S3Server>>();
const serverOf = (program: S3Program): Promise<S3Server> =>
  servers.get(program) ?? servers.set(program, S3Server.start(program)).get(program)!;
after(() => Promise.all(servers.values().map(async (server) => (await server).remove())));

for (const [name, program, habits] of [
  ['SeaweedFS', seaweedFs, { checksChecksums: false, deniesPutWithoutBucket: true }],
  ['Garage', garage, { checksChecksums: true }],
] as const)
  objectStoreContract(name, {
    ...habits,
    skip,
    async open(problem) {
      const server = await serverOf(program);
      const { location } = await server.newBucket({ prefix: 'some/prefix' });
      if (problem === 'no-bucket') return openBucket({ ...location, url: 's3://missing' });
      if (problem === undefined) return openBucket(location);
      const credentials = `${location.credentials}.wrong`;
      const id = server.secret.AWS_ACCESS_KEY_ID;
      await writeFile(credentials, `[default]\naws_access_key_id=${id}\naws_secret_access_key=wrong`);
      return openBucket({ ...location, credentials });
    },
  });

test('a store works again after an outage, and each call is one request', { skip }, async (context) => {
  const server = await serverOf(garage);
  const proxy = await BucketProxy.start(server.endpoint);
  context.after(() => proxy.close());
  const store = openBucket((await server.newBucket({ endpoint: proxy.endpoint })).location);
  context.after(() => store.close());
  await put(store, 'a', Buffer.alloc(3 << 20, 'data'));
  await server.stop();
  await assert.rejects(get(store, 'a', 0, 4), failsWith('unavailable'));
  await server.start();
  proxy.state = 'throttling';
  await assert.rejects(store.list({ prefix: '' }), failsWith('throttled'));
  proxy.state = 'working';
  assert.equal((await get(store, 'a', 0, 4)).toString(), 'data');
  assert.deepEqual(proxy.requests, { put: 1, get: 2, list: 1, delete: 0 });
});
