/** Share groups that a ConsumerGroup scales, on a real API server and a broker process. The long form has the burst in its full size. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeConfigs } from '../../../client/admin/configs.ts';
import { listGroups } from '../../../client/groups/groups.ts';
import type { ScaleSpec } from '../../../operator/api/v1alpha1/group-scale.ts';
import { isLongForm } from '../../support/length.ts';
import { ownClient } from '../../support/own-client.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import type { WireClient } from '../../support/wire/client.ts';
import { fileOf } from '../e2e/example-files.ts';
import { type GroupCluster, until } from './group-cluster.ts';
import { ShareWorkers } from './share-workers.ts';

const burst = isLongForm ? 100_000 : 10_000;

const span = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

async function produce(
  wire: WireClient,
  topic: string,
  count: number,
  key: Uint8Array | null = null,
): Promise<void> {
  const batch = batchOf(span(250).map(() => record('job', { key, timestamp: Date.now() - 60_000 })));
  for (let done = 0; done < count; done += 250) await wire.append(topic, batch);
}

async function scalesWithBurst(cluster: GroupCluster, wire: WireClient): Promise<void> {
  const scale: ScaleSpec = {
    targetRef: { kind: 'Deployment', name: 'jobs' },
    minReplicas: 1,
    maxReplicas: 20,
    lagPerReplica: 100,
    scaleUpAfterSeconds: 0,
    scaleDownAfterSeconds: 3,
  };
  await wire.createTopic('jobs');
  await cluster.applyDeployment('jobs', 1);
  await cluster.applyGroup('jobs', { share: { startFrom: 'Earliest' }, scale });
  await cluster.until('jobs', 'the settings are applied', ({ conditions }) => conditions !== undefined);
  const workers = new ShareWorkers(cluster, 'jobs');
  // The backlog must last until all workers have joined, however long that takes.
  workers.recordMs = 200;
  try {
    await cluster.until(
      'jobs',
      'one worker is idle',
      ({ backlog, memberCount }) => memberCount === 1 && backlog?.ready === 0,
    );
    await Promise.all([
      until('there are 20 replicas', () => workers.sizes.includes(20), 60_000),
      produce(wire, 'jobs', burst),
    ]);
    await until('each worker has got records', () => workers.productive.size >= 20);
    workers.recordMs = 2;
    await until('all records are accepted', () => workers.accepted.length >= burst, 300_000);
    await until('one replica is left', () => workers.sizes.at(-1) === 1);
  } finally {
    await workers.stop();
  }
  assert.equal(workers.sizes[0], 1);
  assert.deepEqual(
    workers.accepted.toSorted((left, right) => left - right),
    span(burst),
  );
}

async function keepsOneForOneKey(cluster: GroupCluster, wire: WireClient): Promise<void> {
  const patch = (spec: object): Promise<string> =>
    cluster.kubectl('patch', 'consumergroup', 'mailer', '--type=merge', '-p', JSON.stringify({ spec }));
  await wire.createTopic('mailer');
  await produce(wire, 'mailer', 20_000, Buffer.from('one'));
  await cluster.applyDeployment('mailer', 0);
  const workers = new ShareWorkers(cluster, 'mailer');
  try {
    await until('the Deployment is seen', () => workers.sizes.length > 0);
    await cluster.kubectl('apply', '-f', fileOf('share-group.yaml'));
    await until('the worker has begun', () => workers.accepted.length >= 5);
    await patch({ deletionPolicy: 'Delete' });
    const { protocol, backlog, lag, scale } = await cluster.until(
      'mailer',
      'records wait for their key',
      (status) => status.observedGeneration === 2 && (status.backlog?.waitingForKey ?? 0) > 1000,
    );
    assert.deepEqual([protocol, scale?.desiredReplicas, workers.sizes], ['share', 1, [0, 1]]);
    assert.ok(
      backlog!.ready > 10_000 && lag!.records! > 10_000 && lag!.seconds! >= 60,
      JSON.stringify({ backlog, lag }),
    );
    const metrics = await (await fetch(`http://${cluster.broker.admin}/metrics`)).text();
    assert.match(metrics, /^caudal_share_records\{.*"mailer".*state="key".* [1-9]\d+$/m);

    const offsets = [{ topic: 'mailer', partition: 0, offset: 19_990 }];
    await patch({ reset: { id: 'skip', to: 'Offsets', offsets } });
    await until('the last record is accepted', () => workers.accepted.at(-1) === 19_999);
    assert.deepEqual(
      workers.sizes.filter((size) => size > 1),
      [],
    );
  } finally {
    await workers.stop();
  }
  assert.deepEqual(workers.accepted, [
    ...span(workers.accepted.length - 10),
    ...span(10).map((at) => 19_990 + at),
  ]);
  assert.equal((await cluster.group('mailer')).status?.reset?.state, 'Done');
  await cluster.kubectl('delete', 'consumergroup', 'mailer', '--timeout=60s');
  const kafka = ownClient(cluster.broker.bootstrap);
  try {
    assert.ok(!(await listGroups(kafka)).some(({ groupId }) => groupId === 'mailer'));
    const entries = (await describeConfigs(kafka, 'group', ['mailer'])).get('mailer')!;
    assert.deepEqual(
      entries.filter(({ source }) => source === 'group'),
      [],
    );
  } finally {
    kafka.close();
  }
}

export function testShareGroups(started: () => readonly [GroupCluster, WireClient]): void {
  test('a burst in one partition grows a share group from 1 to 20 workers within 60 s, and it shrinks again', () =>
    scalesWithBurst(...started()));
  test('a share group starts from zero, keeps one worker for one key, is reset, and is deleted', () =>
    keepsOneForOneKey(...started()));
}
