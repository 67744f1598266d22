// Several listeners with different advertised addresses. A client gets the addresses of the listener that it is connected to, in
// all responses that contain brokers. The addresses can be changed at runtime without a new leader epoch, and survive a restart.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  describeClusterApi,
  describeClusterRequest,
} from '../../../common/protocol/generated/describe-cluster.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../common/protocol/generated/describe-configs.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { WireClient } from '../../support/wire/client.ts';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';

const inside = 'PLAINTEXT://inside.example:9092';
const key = 'advertised.listeners';
const folder = mkdtempSync(join(tmpdir(), 'caudal-listeners-'));
let broker: BrokerCommand;
/** One connection per listener. */
let clients: WireClient[] = [];

async function start(): Promise<void> {
  const words = ['--listener', '127.0.0.1:0', '--set', `${key}=${inside},PLAINTEXT2://outside.example:30092`];
  broker = await BrokerCommand.start({ dataDir: join(folder, 'data'), words });
  const addresses = broker.address('kafka').split(',');
  clients = await Promise.all(addresses.map((address) => WireClient.connect(address)));
}

async function stop(): Promise<void> {
  for (const client of clients) await client.close();
  assert.equal((await broker.end('SIGTERM')).code, 0);
}

before(start);
after(async () => {
  broker.child.kill('SIGKILL');
  await broker.ended;
  rmSync(folder, { recursive: true, force: true });
});

async function metadataOf(client: WireClient): Promise<{ address: string; leaderEpoch: number | undefined }> {
  const topics = [metadataRequestTopic({ name: 't' })];
  const { brokers, topics: found } = await client.connection.request(
    metadataApi,
    12,
    metadataRequest({ topics, allowAutoTopicCreation: false }),
  );
  assert.equal(brokers.length, 1);
  const { host, port } = brokers[0]!;
  return { address: `${host}:${port}`, leaderEpoch: found[0]?.partitions[0]?.leaderEpoch };
}

const advertised = (): Promise<string[]> =>
  Promise.all(clients.map(async (client) => (await metadataOf(client)).address));

/** Sets `advertised.listeners`, or resets it with null. Returns the name of the error. */
async function alter(value: string | null, resourceName = '1'): Promise<string> {
  const configs = [{ name: key, configOperation: value === null ? 1 : 0, value }];
  const request = incrementalAlterConfigsRequest({
    resources: [{ resourceType: 4, resourceName, configs }],
  });
  const { responses } = await clients[0]!.connection.request(incrementalAlterConfigsApi, 1, request);
  return errorName(responses[0]!.errorCode);
}

test('Metadata, DescribeCluster and FindCoordinator return the advertised address of the listener', async () => {
  await clients[0]!.createTopic('t');
  assert.deepEqual(await advertised(), ['inside.example:9092', 'outside.example:30092']);
  for (const [at, host] of ['inside.example', 'outside.example'].entries()) {
    const { connection } = clients[at]!;
    const cluster = await connection.request(describeClusterApi, 0, describeClusterRequest());
    assert.deepEqual(
      cluster.brokers.map((one) => one.host),
      [host],
    );
    const request = findCoordinatorRequest({ coordinatorKeys: ['g'] });
    const found = await eventually(
      () => connection.request(findCoordinatorApi, 4, request),
      ({ coordinators }) => coordinators[0]!.errorCode === 0,
    );
    assert.equal(found.coordinators[0]!.host, host);
  }
});

test('a changed address is returned immediately, without a new leader epoch', async () => {
  const { leaderEpoch } = await metadataOf(clients[0]!);
  assert.equal(await alter(`${inside},PLAINTEXT2://lb.example:443`), 'NONE');
  await eventually(advertised, ([, outside]) => outside === 'lb.example:443');
  assert.deepEqual(await metadataOf(clients[0]!), { address: 'inside.example:9092', leaderEpoch });
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: [key] }];
  const { results } = await clients[0]!.connection.request(
    describeConfigsApi,
    4,
    describeConfigsRequest({ resources }),
  );
  const { value, readOnly } = results[0]!.configs[0]!;
  assert.deepEqual({ value, readOnly }, { value: `${inside},PLAINTEXT2://lb.example:443`, readOnly: false });
});

test('rejects invalid addresses, and a change for all brokers', async () => {
  for (const bad of ['PLAINTEXT3://x:1', 'PLAINTEXT2://x:0', 'PLAINTEXT2://:1', 'PLAINTEXT2', 'x:1'])
    assert.equal(await alter(`${inside},${bad}`), 'INVALID_REQUEST', bad);
  assert.equal(await alter(inside, ''), 'INVALID_REQUEST');
  assert.deepEqual(await advertised(), ['inside.example:9092', 'lb.example:443']);
});

test('a changed address survives a restart; a reset restores the address of the command line', async () => {
  await stop();
  await start();
  assert.deepEqual(await advertised(), ['inside.example:9092', 'lb.example:443']);
  assert.equal(await alter(null), 'NONE');
  await eventually(advertised, ([, outside]) => outside === 'outside.example:30092');
  assert.equal(await alter('PLAINTEXT2://only.example:1'), 'NONE');
  await eventually(advertised, ([, outside]) => outside === 'only.example:1');
  const [unnamed] = await advertised();
  assert.match(
    unnamed!,
    /^127\.0\.0\.1:\d+$/,
    'a listener without an advertised address must return its own',
  );
});
