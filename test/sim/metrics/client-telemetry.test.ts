// Client telemetry (KIP-714) on simulated brokers: the errors and the pace of Kafka, subscriptions in the metadata, and the limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { largePushesMax } from '../../../broker/features/telemetry/client-telemetry.ts';
import { clientText } from '../../../cli/client/describe.ts';
import { describeClients } from '../../../client/admin/clients.ts';
import type { ClientDescription } from '../../../common/admin-api/client-description.ts';
import { alterConfigs, describeConfigs } from '../../../client/admin/configs.ts';
import { ApiError } from '../../../client/errors.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { ClientPush } from '../../../common/port/client-metrics.ts';
import { type Compression, DecompressionError } from '../../../common/port/compression.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import { kafkaGauge, otlpPayload } from '../../support/wire/otlp-payload.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { noCompression } from '../world/no-compression.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';
import { PushingClient } from './pushing-client.ts';

const latency = (ms: number): Uint8Array => otlpPayload([kafkaGauge('producer.request.latency.avg', ms)]);

function story(title: string, run: (cluster: ClusterOfThree, open: Open) => Promise<void>): void {
  test(title, () => {
    const cluster = new ClusterOfThree(1);
    const { ports } = cluster.newMachine(20);
    return cluster.world.run(async () => {
      await cluster.startAll();
      await run(cluster, (id, software) => PushingClient.open(ports, `10.0.0.${id}`, software));
    });
  });
}

type Open = (brokerId: number, software?: string) => Promise<PushingClient>;

/** An empty object deletes the subscription. */
async function subscribe(
  cluster: ClusterOfThree,
  name: string,
  values: Record<string, string>,
): Promise<void> {
  const remove = ['metrics', 'interval.ms', 'match'].filter((key) => !(key in values));
  const change = { set: new Map(Object.entries(values)), remove };
  await alterConfigs(cluster.client.cluster, { type: 'client-metrics', name }, change);
  await cluster.world.sleep(600);
}

story('a client must keep the interval, except for its first and its last push', async ({ world }, open) => {
  const client = await open(1);
  const { clientInstanceId, pushIntervalMs, acceptedCompressionTypes } = await client.subscribe();
  assert.notEqual(clientInstanceId, zeroUuid);
  assert.deepEqual([pushIntervalMs, acceptedCompressionTypes], [30_000, []]);
  assert.equal(errorName((await client.subscribe()).errorCode), 'THROTTLING_QUOTA_EXCEEDED');
  assert.equal(await client.push(latency(1)), 'NONE');
  await world.sleep(29_000);
  assert.equal(await client.push(latency(1)), 'THROTTLING_QUOTA_EXCEEDED');
  await world.sleep(1_000);
  assert.equal(await client.push(latency(1)), 'NONE');
  assert.equal(await client.push(latency(1), { terminating: true }), 'NONE');
  await world.sleep(30_000);
  assert.equal(await client.push(latency(1)), 'INVALID_REQUEST');
});

story(
  'the last push of a consumer does not wait for its Fetch, and other pushes do',
  async (cluster, open) => {
    await cluster.create('orders', [1]);
    const { clock } = cluster.client.cluster.ports;
    const client = await open(1);
    await client.subscribe();
    for (const terminating of [false, true]) {
      const startMs = clock.monotonic();
      const fetched = client.fetch('orders', 800);
      await cluster.world.sleep(100);
      // librdkafka sends another request between the two.
      const asked = client.subscribe();
      await cluster.world.sleep(100);
      assert.equal(await client.push(latency(1), { terminating }), 'NONE');
      assert.equal(clock.monotonic() - startMs < 800, terminating);
      assert.equal(await fetched, 'NONE');
      await asked;
    }
  },
);

story(
  'a subscription reaches the clients of all brokers, and survives a restart of the cluster',
  async (cluster, open) => {
    const client = await open(2);
    await client.subscribe();
    await subscribe(cluster, 'all', {
      metrics: '*',
      'interval.ms': '1000',
      match: 'client_source_address=10.0.0.20',
    });
    assert.equal(await client.push(latency(1)), 'UNKNOWN_SUBSCRIPTION_ID');
    const { requestedMetrics, pushIntervalMs, clientInstanceId, subscriptionId } = await client.subscribe();
    assert.deepEqual([requestedMetrics, pushIntervalMs], [['*'], 1000]);
    for (const id of [1, 2, 3]) cluster.kill(id);
    await cluster.startAll();
    await cluster.world.sleep(5_000);
    // No broker knows the instance now, and the client goes on without asking.
    assert.equal(await (await open(3)).push(latency(1), { clientInstanceId, subscriptionId }), 'NONE');
    const { cluster: admin } = cluster.client;
    const described = await admin.retry(() => describeConfigs(admin, 'client-metrics', ['all']));
    assert.deepEqual(
      described
        .get('all')!
        .map(({ name, source }) => `${name} ${source}`)
        .sort(),
      ['interval.ms client-metrics', 'match client-metrics', 'metrics client-metrics'],
    );
  },
);

story(
  'ApiVersions lists the APIs only if the broker may want metrics from the client',
  async (cluster, open) => {
    const listed = async (): Promise<boolean[]> => [
      (await open(1)).isOffered,
      (await open(1, 'librdkafka 2.5.0')).isOffered,
    ];
    assert.deepEqual(await listed(), [true, false]);
    const running = await open(1);
    await running.subscribe();
    const set = new Map([['caudal.client.telemetry.builtin.enable', 'false']]);
    await alterConfigs(cluster.client.cluster, { type: 'broker', name: '' }, { set, remove: [] });
    await cluster.world.sleep(600);
    assert.deepEqual(await listed(), [false, false]);
    assert.equal(await running.push(latency(1)), 'UNKNOWN_SUBSCRIPTION_ID');
    assert.deepEqual((await running.subscribe()).requestedMetrics, []);
    await subscribe(cluster, 'one', { metrics: '*' });
    assert.deepEqual(await listed(), [true, true]);
    await subscribe(cluster, 'one', {});
    assert.deepEqual(await listed(), [false, false]);
  },
);

story(
  'a full cluster refuses a further subscription, and still changes and deletes the others',
  async (cluster) => {
    for (let at = 0; at < 100; at++) await subscribe(cluster, `s${at}`, { metrics: 'a' });
    await assert.rejects(
      subscribe(cluster, 'further', { metrics: 'a' }),
      (error) => error instanceof ApiError && error.code === errorCode.POLICY_VIOLATION,
    );
    await subscribe(cluster, 's0', { metrics: 'b' });
    await subscribe(cluster, 's1', {});
    await subscribe(cluster, 'further', { metrics: 'a' });
  },
);

story('the sink gets only requested metrics, and the labels of the connection', async (cluster, open) => {
  const pushes: ClientPush[] = [];
  cluster.broker(1).exportClientMetrics({ offer: (push) => pushes.push(push) > 0 });
  const client = await open(1);
  const { clientInstanceId } = await client.subscribe();
  const metrics = [kafkaGauge('producer.request.latency.avg', 3), kafkaGauge('producer.batch.size.avg', 9)];
  assert.equal(await client.push(otlpPayload(metrics, { principal: 'User:admin' })), 'NONE');
  assert.deepEqual(pushes[0]!.labels, {
    principal: 'User:ANONYMOUS',
    client_source_address: '10.0.0.20',
    client_id: 'billing',
    client_instance_id: clientInstanceId,
    client_software_name: 'apache-kafka-java',
    client_software_version: '4.1.0',
  });
  assert.deepEqual(
    pushes[0]!.metrics.flatMap(({ points }) => points),
    [{ labels: {}, value: 3 }],
  );
});

story('the list of clients combines the current reports of all brokers', async (cluster, open) => {
  const described = async (): Promise<ClientDescription> =>
    (await describeClients(cluster.client.cluster, { clientId: 'billing' })).clients[0]!;
  const push = (client: PushingClient, ms: number, terminating = false): Promise<string> =>
    client.push(
      otlpPayload([
        kafkaGauge('producer.request.latency.avg', ms),
        kafkaGauge('producer.record.error.total', 2),
      ]),
      { terminating },
    );
  const fast = await open(1);
  const slow = await open(2);
  for (const client of [fast, slow]) await client.subscribe();
  assert.deepEqual((await described()).reports, []);
  await push(fast, 3);
  await push(slow, 40);
  const both = await described();
  assert.deepEqual(both.reported, { produceLatencyAvgMs: 40, recordErrors: 4 });
  assert.match(
    clientText(both, 0),
    /client \(2 processes\):\n {2}Produce latency: +40 ms\n {2}Failed records: +4\n/,
  );
  await push(slow, 50, true);
  assert.deepEqual((await described()).reported, { produceLatencyAvgMs: 3, recordErrors: 2 });
  await cluster.world.sleep(100_000);
  const silent = await described();
  assert.deepEqual([silent.reported, silent.reports.length], [{}, 2]);
  assert.match(
    clientText(silent, silent.reports[0]!.receivedMs + 5_000),
    /\(5s ago\):\n {2}Produce latency: +50 ms/,
  );
});

test('bad pushes get the errors of Kafka, and only a few large pushes are decoded at once', () => {
  const world = new SimWorld(1);
  const { address, ports } = world.machine('10.0.0.1');
  const outside = world.machine('10.0.0.9').ports;
  const compression: Compression = {
    ...noCompression,
    async decompress(_codec, bytes, maxOutputLength) {
      await world.sleep(1_000);
      try {
        return gunzipSync(bytes, { maxOutputLength });
      } catch (error) {
        throw new DecompressionError(error instanceof RangeError ? 'too-large' : 'corrupt', String(error));
      }
    },
  };
  return world.run(async () => {
    await startBroker(
      { address, ports: { ...ports, compression } },
      { settings: ['telemetry.max.bytes=50000'] },
    );
    const pushOnce = async (...words: Parameters<PushingClient['push']>): Promise<string> => {
      const client = await PushingClient.open(outside, address);
      await client.subscribe();
      return client.push(...words);
    };
    const gzip = { compressionType: 1 };
    assert.equal(await pushOnce(latency(1), { clientInstanceId: zeroUuid }), 'INVALID_REQUEST');
    assert.equal(await pushOnce(latency(1), { compressionType: 5 }), 'UNSUPPORTED_COMPRESSION_TYPE');
    assert.equal(await pushOnce(new Uint8Array(50_001)), 'TELEMETRY_TOO_LARGE');
    assert.equal(await pushOnce(gzipSync(new Uint8Array(10_000_000)), gzip), 'TELEMETRY_TOO_LARGE');
    assert.equal(await pushOnce(latency(1), gzip), 'INVALID_RECORD');
    assert.equal(await pushOnce(latency(1).subarray(0, 20)), 'INVALID_RECORD');
    assert.equal(await pushOnce(new Uint8Array(50_000)), 'INVALID_RECORD');
    assert.equal(await pushOnce(new Uint8Array(0), gzip), 'NONE');
    const large = Array.from({ length: largePushesMax + 3 }, () => pushOnce(gzipSync(latency(1)), gzip));
    await world.sleep(500);
    assert.equal(await pushOnce(latency(1)), 'NONE');
    const refused = (await Promise.all(large)).filter((error) => error !== 'NONE');
    assert.deepEqual(refused, Array(3).fill('THROTTLING_QUOTA_EXCEEDED'));
    assert.equal(await pushOnce(gzipSync(latency(1)), gzip), 'NONE');
  });
});
