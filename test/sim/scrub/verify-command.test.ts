/** `caudal topic verify` when it cannot check all replicas. test/process/cli/verify.test.ts has the usual cases. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { verifyCommand } from '../../../cli/topic/verify.ts';
import { UnsupportedApiError } from '../../../client/errors.ts';
import { outputOf } from '../cli/command-output.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { play, smallSegments } from './scrub-cluster.ts';

test('a broker that is down or lacks the API is named, and the others are checked', (context) =>
  play([], async (cluster) => {
    context.after(() => (process.exitCode = undefined));
    await cluster.startAll();
    await cluster.create(orders, [1, 2, 3], smallSegments);
    await cluster.write(50);
    await cluster.stop(3);
    const client = cluster.client.cluster;
    const old = await client.node(2);
    const request = old.request.bind(old);
    old.request = (api, ...rest) =>
      api.name === 'VerifyReplica'
        ? Promise.reject(new UnsupportedApiError('2', api.name, 'unsupported'))
        : request(api, ...rest);
    const text = await outputOf(() => verifyCommand(client, orders, { repairWait: 1, output: 'text' }));
    assert.match(
      text,
      /\n +0 +2 +unchecked +broker 2 cannot verify replicas; that needs Caudal 0\.6\.0 or later\n/,
    );
    assert.match(text, /\n +0 +3 +unchecked +\S/);
    assert.match(text, /\nIntact replicas: 1 of 3\. The brokers have read 2\.4 MiB\./);
    assert.equal(process.exitCode, 4);
  }));

test('a backup repairs a batch that all replicas have lost, and later records stay', (context) =>
  play([], async (cluster) => {
    context.after(() => (process.exitCode = undefined));
    const verify = (): Promise<string> =>
      outputOf(() => verifyCommand(cluster.client.cluster, orders, { repairWait: 40_000, output: 'text' }));
    await cluster.startAll();
    await cluster.create(orders, [1, 2, 3], smallSegments);
    await cluster.write(5);
    const { disk } = cluster.machine(1);
    const backup = disk
      .list('/data/orders-0')
      .map(({ name }) => ({ name, bytes: disk.readFile(`/data/orders-0/${name}`) }));
    await cluster.write(5);
    for (const id of [1, 2, 3]) await cluster.damage(id, 2);
    assert.match(await verify(), /Intact replicas: 0 of 3/);

    disk.makeDirectory('/data/orders-0.backup-stray');
    for (const { name, bytes } of backup) {
      const file = disk.open(`/data/orders-0.backup-stray/${name}`, 'create');
      file.writeSync([bytes], 0);
      file.close();
    }
    assert.match(await verify(), /Intact replicas: 3 of 3/);
    for (const id of [1, 2, 3]) assert.deepEqual(await cluster.values(id), cluster.written);
  }));
