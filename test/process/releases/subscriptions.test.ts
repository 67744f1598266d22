/**
 * A release without client telemetry opens a folder that has a subscription, and keeps the subscription for the next upgrade. It has no
 * list of clients either, and today's commands say so.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterConfigs, describeConfigs } from '../../../client/admin/configs.ts';
import { caudalPeer } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { buildOf, releases, today } from './releases.ts';

const release = releases().find(({ name }) => name === 'e26475b8')!;

test('a subscription survives a rollback', { skip: await skipWithoutCommit(release) }, async (context) => {
  const { program } = await buildOf(release.commit);
  const broker = await caudalPeer({ program, args: ['--node-id', '1'] });
  const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  context.after(async () => {
    client.close();
    await broker.remove();
  });
  const replaceBy = async (next: readonly string[]): Promise<void> => {
    await broker.stop();
    broker.program = next;
    await broker.start();
  };
  await broker.start();
  await replaceBy(today.program);
  const set = new Map([
    ['metrics', '*'],
    ['interval.ms', '1000'],
    ['match', 'client_id=a.*'],
  ]);
  await alterConfigs(client, { type: 'client-metrics', name: 'all' }, { set, remove: [] });
  await replaceBy(program);
  const [created] = await client.retry(() =>
    createTopics(client, [{ name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() }]),
  );
  assert.equal(created!.error, undefined);
  const caudal = caudalFor(broker.bootstrap);
  await failsWith(caudal, { code: 1, message: /keep no list of clients/ }, ['client', 'list']);
  assert.match(
    await succeeds(caudal, ['topic', 'describe', 'orders', '--producers']),
    /\nThe producers are not known:\n +the brokers keep no list of clients/,
  );
  await replaceBy(today.program);
  const described = await client.retry(() => describeConfigs(client, 'client-metrics', ['all']));
  assert.deepEqual(new Map(described.get('all')!.map(({ name, value }) => [name, value])), set);
});
