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
