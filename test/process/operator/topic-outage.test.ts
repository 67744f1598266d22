// A Topic is not Ready while its partitions refuse writes, and `caudal topic elect-leader` ends the outage after a lost disk. The brokers
// are real processes.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import type { Cluster } from '../../../client/cluster.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { KafkaBrokerAdmin } from '../../../operator/kafka/broker-admin.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { untilPasses } from '../../support/until.ts';
import { TopicOperator } from './topic-operator.ts';

let cluster: CaudalCluster;
let operator: TopicOperator;
let client: Cluster;
let caudal: Caudal;

before(async () => {
  // The operator gives this minimum to three or more brokers.
  cluster = await CaudalCluster.start(3, {
    'min.insync.replicas': '2',
    'caudal.topic.undelete.ms': '3600000',
  });
  operator = new TopicOperator([...cluster.brokers.values()]);
  client = ownClient(cluster.bootstrap);
  caudal = caudalFor(cluster.bootstrap);
});

after(async () => {
  operator?.stop();
  client?.close();
  await cluster?.remove();
});

/** Creates a topic of one partition. Returns its first replica. */
async function created(name: string, replicas: number): Promise<number> {
  operator.create(name, { partitions: 1, replicas });
  await operator.untilReady(name);
  return operator.get(name)!.status!.partitionStates![0]!.replicas[0]!;
}

const stalledOf = (name: string): string | undefined =>
  conditionOf(operator.get(name)?.status?.conditions, 'Stalled')?.status;

test('a topic with two replicas gets one warning, and is not Ready while one of its brokers is down', async () => {
  await created('triple', 3);
  const id = await created('pair', 2);
  const warnings = (): readonly string[] =>
    operator.events.recorded.flatMap(({ type, object, reason }) =>
      type === 'Warning' ? `${object} ${reason}` : [],
    );
  assert.deepEqual(warnings(), ['Topic shop/pair NoSpareReplica']);
  assert.match(
    operator.message('pair'),
    /With 2 replicas and min\.insync\.replicas=2, writes with acks=all fail/,
  );

  await cluster.broker(id).stop();
  await operator.untilReady('pair', 'False NotEnoughReplicas');
  assert.match(operator.message('pair'), new RegExp(`partition 0 waits for broker ${id}\\.`));
  assert.equal(stalledOf('pair'), 'False');
  await operator.until('a replica is missing', () => /under-replicated/.test(operator.message('triple')));
  assert.equal(operator.ready('triple'), 'True Reconciled');

  await cluster.broker(id).start();
  await operator.untilReady('pair');
  assert.equal(warnings().length, 1);
  await cluster.untilReplicated();
});

test('a topic whose only replica is lost is Stalled, until the command of its message has elected a leader', async () => {
  const id = await created('single', 1);
  await succeeds(caudal, ['produce', 'single'], { input: 'a\nb\nc\n' });
  assert.deepEqual(
    await commitOffsets(client, 'billing', [{ topic: 'single', partition: 0, offset: 3 }]),
    [],
  );
  await cluster.untilReplicated();
  await cluster.broker(id).stop();
  await operator.untilReady('single', 'False PartitionsOffline');
  assert.equal(stalledOf('single'), 'False');
  const early = ['topic', 'elect-leader', 'single', '--accept-loss'];
  await failsWith(caudal, { code: 1, message: new RegExp(`single-0: .* start broker ${id}`) }, early);

  await cluster.erase(id);
  await cluster.broker(id).start();
  await operator.untilReady('single', 'False DataLost');
  assert.equal(stalledOf('single'), 'True');
  const [, words = '', flag = ''] =
    /caudal (.+) shows it, and with (\S+) elects/.exec(operator.message('single')) ?? [];
  const plan = await caudal(words.split(' '));
  assert.deepEqual(
    [plan.code, plan.stdout.split('\n')[0]],
    [0, `single-0: broker ${id} would lead, with an empty log. All records of the partition would be lost.`],
  );
  assert.match(plan.stdout, /Group billing has committed offset 3\./);
  const exact = /: caudal (.+ --from-offset) 0$/m.exec(plan.stdout)![1]!.split(' ');
  await failsWith(caudal, { code: 1, message: /would begin at offset 0, before offset 3/ }, [...exact, '3']);
  const withoutPartition = [...words.split(' '), flag, '--from-offset', '0'];
  await failsWith(caudal, { code: 1, message: /--from-offset needs --partition/ }, withoutPartition);
  const elected = await caudal([...words.split(' '), flag]);
  assert.equal(elected.code, 0, elected.stderr);
  assert.match(elected.stderr, /would be lost\..*Group billing/s, 'the loss is named before the election');
  const lines = elected.stdout.split('\n');
  assert.equal(lines[0], `single-0: broker ${id} leads. All former records from offset 0 on are lost.`);
  assert.match(lines[1] ?? '', /Group billing has committed offset 3\. It continues at offset 0\./);

  await operator.untilReady('single');
  await succeeds(caudal, ['produce', 'single'], { input: 'd\n' });
  assert.equal(await succeeds(caudal, ['consume', 'single', '--from', 'start', '--exit']), 'd\n');
});

test('a partition without a leader protects a lost volume, also after its deletion, until it is purged', async () => {
  const id = await created('last', 1);
  await cluster.untilReplicated();
  await cluster.broker(id).stop();
  const other = cluster.broker((id % 3) + 1);
  const portOf = (text: string): number => Number(text.split(':').at(-1));
  const address = {
    cluster: { namespace: 'shop', name: 'main' },
    usesTls: false,
    host: '127.0.0.1',
    kafkaPort: portOf(other.bootstrap),
    adminPort: portOf(other.admin),
  };
  const admin = new KafkaBrokerAdmin();
  const untilOffline = (...wanted: readonly string[]): Promise<void> =>
    untilPasses(
      async () => {
        const names = await admin.offlinePartitions(address);
        assert.deepEqual(
          names.filter((name) => name.startsWith('last-')),
          wanted,
        );
      },
      { pauseMs: 200 },
    );
  // The first request loads the admin server. On a busy machine, that takes longer than the operator waits.
  await fetch(`http://${other.admin}/livez`);
  await untilOffline('last-0');
  await succeeds(caudal, ['topic', 'delete', 'last', '--yes']);
  await untilOffline('last-0 (deleted)');
  await succeeds(caudal, ['topic', 'purge', 'last', '--yes']);
  await untilOffline();
});
