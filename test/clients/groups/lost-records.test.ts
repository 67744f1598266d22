// A running consumer that knows no leader epochs misses none of the records that get the offsets of lost ones. kcat speaks the protocol of
// Kafka 2.0 here, so only the coordinator can bring it back.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { electWithLoss } from '../../../client/admin/unclean-election.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { adopt, stopChild } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const settings = [
  'api.version.request=false',
  'broker.version.fallback=2.0.0',
  'auto.offset.reset=earliest',
  'auto.commit.interval.ms=200',
  'heartbeat.interval.ms=500',
  'session.timeout.ms=120000',
].flatMap((setting) => ['-X', setting]);

test('kcat reads all new records after a forced election, although the log has grown past its position', {
  skip: await skipWithout('kcat'),
}, async (context) => {
  const cluster = await CaudalCluster.start(3);
  const client = ownClient(cluster.bootstrap);
  const caudal = caudalFor(cluster.bootstrap);
  context.after(async () => {
    client.close();
    await cluster.remove();
  });
  await succeeds(caudal, ['topic', 'create', 'orders', '--partitions', '1', '--replication-factor', '1']);
  await succeeds(caudal, ['produce', 'orders'], { input: 'a\nb\nc\n' });
  const { leaderId } = (await client.route('orders')).partitions[0]!;

  const member = adopt(
    spawn('kcat', ['-b', cluster.bootstrap, ...settings, '-E', '-u', '-q', '-G', 'billing', 'orders']),
  );
  context.after(() => stopChild(member, 'SIGKILL'));
  let output = '';
  member.stdout!.on('data', (text) => (output += String(text)));
  member.stderr!.resume();
  await until(
    'the group has committed',
    async () => (await committedOffsets(client, 'billing'))[0]?.offset === 3,
  );
  await cluster.untilReplicated();

  // It must not see the empty log, which would make it start again by itself.
  member.kill('SIGSTOP');
  await cluster.broker(leaderId).stop();
  await cluster.erase(leaderId);
  await cluster.broker(leaderId).start();
  await until('the empty replica is elected', async () => {
    const [result] = await electWithLoss(client, 'orders', { acceptLoss: true });
    return result?.kind === 'elected';
  });
  await succeeds(caudal, ['produce', 'orders'], { input: 'v\nw\nx\ny\nz\n' });
  member.kill('SIGCONT');

  await until('kcat has read the new records from the first one', () => output.includes('v\nw\nx\ny\nz\n'));
  assert.ok(output.startsWith('a\nb\nc\n'));
});
