// The commands that meet the bucket of a running cluster: a refused restore, a clone, a takeover, the way back, and a copied folder.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cp, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { StrictS3 } from '../contract/strict-s3.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

/** Resolves to the exit code, followed by all output. */
async function caudal({ program, bootstrap }: CaudalPeer, words: string, input = ''): Promise<string> {
  const env = { CAUDAL_BOOTSTRAP_SERVERS: bootstrap };
  const { code, stdout, stderr } = await run(program[0]!, [...program.slice(1), ...words.split(' ')], {
    env,
    input,
  });
  return `${code} ${stdout.toString()}${stderr}`;
}

test('a running cluster is cloned, loses its bucket only with the token, takes it back, and keeps it from a copy', async (context) => {
  const bucket = await StrictS3.start(context, {});
  const folder = await temporaryFolder('keys');
  const keys = join(folder, 'keys');
  await writeFile(keys, 'AWS_ACCESS_KEY_ID=the-id\nAWS_SECRET_ACCESS_KEY=the-secret\n');
  const args = ['--node-id', '1'];
  const small = { 'log.wal.file.bytes': '4194304' };
  const settings = {
    ...small,
    'caudal.remote.url': 's3://logs/shop',
    'caudal.remote.endpoint': bucket.endpoint,
    'caudal.remote.credentials': keys,
    'caudal.remote.heartbeat.ms': '1000',
    'caudal.remote.owner.name': 'production',
  };
  const first = await caudalPeer({ args, settings });
  const clone = await caudalPeer({ args, settings: small });
  context.after(() => Promise.all([first.remove(), clone.remove(), removeFolder(folder)]));
  await first.start();
  assert.match(
    await caudal(first, 'topic create clicks --partitions 1 --config remote.storage.enable=true'),
    /^0 /,
  );
  assert.match(await caudal(first, 'produce clicks', 'a\nb\n'), /^0 /);
  assert.match(await caudal(first, 'restore point'), /^0 /);
  const server = `--endpoint ${bucket.endpoint} --credentials ${keys}`;
  assert.match(
    await caudal(first, `restore list --bucket s3://logs/shop ${server}`),
    /WRITER +AGE\n.* production /,
  );

  const cloning = `restore run --clone-from s3://logs/shop ${server} --node-id 1 --data-dir ${clone.dataFolder}`;
  assert.match(
    await caudal(clone, `${cloning} --bucket s3://logs/shop/staging`),
    /^1 .*needs a prefix of its own/,
  );
  // The object of `clicks` is listed, but gone when the clone wants to read it.
  const [key, object] = [...bucket.objects].find(([name]) => /\/\d{20}-\d{20}-/.test(name))!;
  bucket.onGet = (asked) => void (asked === key && bucket.objects.delete(key));
  const lacking = `${cloning.replace(clone.dataFolder, join(folder, 'lacking'))} --at timestamp:2200-01-01`;
  const count = /^0 Cloned .*lack records of the point: 1\./s;
  const output = await caudal(clone, lacking);
  assert.match(output, count);
  assert.match(output, /no longer in the bucket:\n {2}clicks-0: 0 to [01]\n/);
  assert.match(await caudal(clone, lacking), count);
  bucket.onGet = () => {};
  bucket.objects.set(key, object);
  assert.match(await caudal(clone, cloning), /^0 Cloned \S+ as cluster /);
  await clone.start();
  assert.match(await caudal(clone, 'consume clicks --from start --exit'), /^0 a\nb\n/);

  const restoring = `restore run --bucket s3://logs/shop ${server} --data-dir ${join(folder, 'data')}`;
  const refusal = await caudal(first, restoring);
  const [, confirmation] =
    /^1 .*production, is alive.*--clone-from.* add (--take-over \S+)/s.exec(refusal) ?? assert.fail(refusal);
  assert.match(
    await caudal(first, `${restoring} ${confirmation}`),
    /^0 Restored .*written by production.*caudal\.log\.offset\.gap/s,
  );
  const failure = await caudal(first, 'restore point');
  assert.match(failure, /^1 .*Another cluster was restored.*`caudal restore point --adopt-bucket`/);
  assert.doesNotMatch(failure, /disk/);
  assert.match(
    await caudal(first, 'cluster status'),
    /^Uploads and restore points have stopped. Another cluster/m,
  );
  assert.match(await caudal(first, 'restore point --adopt-bucket'), /^0 Wrote restore point/);
  assert.match(await caudal(first, 'consume clicks --from start --exit'), /^0 a\nb\n/);
  assert.match(
    await caudal(first, 'cluster status'),
    /^Restore points reach back to \d.*The newest is of \d/m,
  );
  assert.doesNotMatch(await caudal(first, 'cluster status'), /no restore point/);
  assert.match(await caudal(first, 'restore topic clicks --list'), /MISSING-OFFSETS\n.* 0\n/);

  // A copy of the folder that starts together with its original is refused.
  const copy = await caudalPeer({ args, settings });
  context.after(() => copy.remove());
  await first.stop();
  await cp(first.dataFolder, copy.dataFolder, { recursive: true });
  await Promise.all([copy.start(), first.start()]);
  assert.match(
    await caudal(copy, 'restore point'),
    /^1 .*A copy of these data folders.*caudal\.remote\.clone\.url/,
  );
  assert.match(await caudal(first, 'restore point'), /^0 Wrote restore point/);
});

test('the status of a cluster whose bucket is missing says that it has no restore point', async (context) => {
  const server = createServer((_request, response) =>
    response.writeHead(404).end('<Error><Code>NoSuchBucket</Code></Error>'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = await temporaryFolder('keys');
  const keys = join(folder, 'keys');
  await writeFile(keys, 'AWS_ACCESS_KEY_ID=the-id\nAWS_SECRET_ACCESS_KEY=the-secret\n');
  const broker = await caudalPeer({
    settings: {
      'log.wal.file.bytes': '4194304',
      'caudal.remote.url': 's3://missing',
      'caudal.remote.endpoint': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      'caudal.remote.credentials': keys,
    },
  });
  context.after(async () => {
    await Promise.all([broker.remove(), removeFolder(folder)]);
    server.close();
  });
  await broker.start();
  assert.match(await caudal(broker, 'cluster status'), /^The cluster has no restore point yet/m);
});
