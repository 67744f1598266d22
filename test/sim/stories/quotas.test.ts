/** Quotas on whole brokers, in simulated time. The clients here ignore the throttle time, so only the broker can slow them down. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Broker } from '../../../broker/broker.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { createPartitionsApi } from '../../../common/protocol/generated/create-partitions.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { alterQuotas, describeQuotas, type QuotaOwner } from '../../../client/admin/quotas.ts';
import { catalog } from '../../support/messages/catalog.ts';
import { randomMessage } from '../../support/messages/random-message.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { fetchOf, produceOf } from '../../support/wire/requests.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { simConversionMs } from '../world/sim-converter.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { askOn } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';

/** A client may save up one second. */
const settings = ['quota.window.num=1', 'controller.quota.window.num=1'];
const batch = batchOf([record('x'.repeat(9_920), { timestamp: 1 })]);

class Caller {
  readonly connection: PeerConnection;

  constructor(connection: PeerConnection) {
    this.connection = connection;
  }

  static async open(
    from: SimMachine,
    clientId = 'till',
    { host = '10.0.0.1', port = brokerPort } = {},
  ): Promise<Caller> {
    return new Caller(await PeerConnection.open(from.ports, { host, port, timeoutMs: 1_000 }, clientId));
  }

  ask<Request, Response>(api: Api<Request, Response>, version: number, request: Request): Promise<Response> {
    return askOn(this.connection, { api, version, request, timeoutMs: 600_000 });
  }

  /** Writes 10 kB, and returns the throttle time. */
  async write(): Promise<number> {
    const request = produceOf('orders', batch, { timeoutMs: 5_000 });
    const { responses, throttleTimeMs } = await this.ask(produceApi, 9, request);
    assert.equal(responses[0]?.partitionResponses[0]?.errorCode, errorCode.NONE);
    return throttleTimeMs;
  }

  /** Returns the bytes of the records, and the throttle time. */
  async read(): Promise<readonly [number, number]> {
    const request = fetchOf('orders', { partitionMaxBytes: 1e6 });
    const { responses, throttleTimeMs } = await this.ask(fetchApi, 12, request);
    return [responses[0]!.partitions[0]!.records!.length, throttleTimeMs];
  }

  /** Returns the results by topic, and the throttle time. */
  async create(
    version: number,
    topics: Readonly<Record<string, number>>,
  ): Promise<readonly [string, number]> {
    const wanted = Object.entries(topics).map(([name, numPartitions]) =>
      createTopicsRequestTopic({ name, numPartitions, replicationFactor: 1 }),
    );
    const response = await this.ask(createTopicsApi, version, createTopicsRequest({ topics: wanted }));
    const results = response.topics.map(({ name, errorCode: code }) => `${name} ${errorName(code)}`);
    return [results.sort().join(', '), response.throttleTimeMs];
  }
}

interface Fixture {
  readonly world: SimWorld;
  readonly broker: Broker;
  readonly server: SimMachine;
  readonly admin: SimClient;
  readonly from: SimMachine;
  readonly limit: (owner: QuotaOwner, quotas: Record<string, number | undefined>) => Promise<void>;
  /** The simulated seconds that `work` takes, rounded. */
  readonly seconds: (work: () => Promise<unknown>) => Promise<number>;
}

function onBroker(
  title: string,
  play: (fixture: Fixture) => Promise<void>,
  more: readonly string[] = [],
): void {
  test(title, async () => {
    const world = new SimWorld(1);
    const server = world.machine('10.0.0.1');
    const from = world.machine('10.0.0.8');
    const admin = new SimClient(world.machine('10.0.0.9'), server);
    await world.run(async () => {
      // Some tests replace `server.clock.monotonic` after the start.
      const clock = { monotonic: () => server.clock.monotonic(), wall: () => server.clock.wall() };
      const machine = { address: server.address, ports: { ...server.ports, clock } };
      const broker = await startBroker(machine, { settings: [...settings, ...more] });
      await admin.produce('orders', ['first']);
      const limit: Fixture['limit'] = (owner, quotas) => alterQuotas(admin.cluster, owner, quotas);
      const seconds: Fixture['seconds'] = async (work) => {
        const began = from.clock.monotonic();
        await work();
        return Math.round((from.clock.monotonic() - began) / 1_000);
      };
      await play({ world, broker, server, admin, from, limit, seconds });
    });
  });
}

async function times(count: number, work: () => Promise<unknown>): Promise<void> {
  for (let at = 0; at < count; at++) await work();
}

const near = (ms: number, expected: number): void =>
  assert.ok(Math.abs(ms - expected) < 150, `${ms} ms, not about ${expected}`);

onBroker(
  'a producer above its quota is told the throttle time and is paused, and others are not',
  async (fixture) => {
    const { from, limit, seconds } = fixture;
    await limit({ 'client-id': 'till' }, { producer_byte_rate: 10_000 });
    const till = await Caller.open(from);
    const other = await Caller.open(from, 'other');
    near(await till.write(), 0);
    near(await till.write(), 1_000);
    assert.equal(await seconds(() => times(20, () => other.write())), 0);
    assert.equal(await seconds(() => times(20, () => till.write())), 20);
    assert.equal(await seconds(() => Promise.all(Array.from({ length: 20 }, () => till.write()))), 20);
  },
);

onBroker('neither more connections nor new ones give a user more than its quota', async (fixture) => {
  const { from, limit, seconds } = fixture;
  await limit({ user: 'ANONYMOUS' }, { producer_byte_rate: 10_000 });
  const once = async (): Promise<void> => {
    const caller = await Caller.open(from);
    await caller.write();
    caller.connection.close();
  };
  assert.equal(await seconds(() => times(22, once)), 20);
  const callers = await Promise.all(['a', 'b', 'c'].map((id) => Caller.open(from, id)));
  const taken = await seconds(() => Promise.all(callers.map((one) => times(10, () => one.write()))));
  assert.ok(taken >= 27 && taken <= 31, `${taken} s`);
});

onBroker('a consumer gets at most its saved quota in one response, and is then paused', async (fixture) => {
  const { from, limit, seconds } = fixture;
  const till = await Caller.open(from);
  await times(10, () => till.write());
  await limit({ 'client-id': null }, { consumer_byte_rate: 21_000 });
  const [bytes] = await till.read();
  assert.ok(bytes > 19_000 && bytes <= 21_000, `${bytes} bytes`);
  near((await till.read())[1], 900);
  assert.equal(await seconds(() => times(21, () => till.read())), 20);
});

onBroker(
  'a write on a new connection does not free its reads from the debt',
  async ({ from, limit, seconds }) => {
    await limit({ user: null }, { producer_byte_rate: 1e9, consumer_byte_rate: 10_200 });
    const once = async (): Promise<void> => {
      const caller = await Caller.open(from);
      await caller.write();
      await caller.read();
      caller.connection.close();
    };
    assert.equal(await seconds(() => times(12, once)), 10);
  },
);

onBroker('a long pause ends when its quota is removed', async ({ from, limit, seconds, admin }) => {
  await limit({ 'client-id': 'till' }, { producer_byte_rate: 100, consumer_byte_rate: 5 });
  const till = await Caller.open(from);
  assert.ok((await till.write()) > 90_000);
  await limit({ 'client-id': 'till' }, { producer_byte_rate: undefined });
  assert.equal(await seconds(() => till.write()), 1);
  assert.deepEqual(
    [...(await describeQuotas(admin.cluster, { 'client-id': 'till' }))],
    [['consumer_byte_rate', 5]],
  );
});

onBroker(
  'request_percentage counts the time of handlers, and pauses for one window at most',
  async (fixture) => {
    const { from, limit, broker, server } = fixture;
    await limit({ 'client-id': 'till' }, { request_percentage: 10 });
    const till = await Caller.open(from);
    const route = broker.routes.find(({ api }) => api === metadataApi)!;
    const handle = route.handle.bind(route);
    const monotonic = server.clock.monotonic.bind(server.clock);
    let costMs = 150;
    let spentMs = 0;
    server.clock.monotonic = () => (monotonic() + spentMs) as MonotonicMs;
    route.handle = (request, context) => {
      spentMs += costMs;
      return handle(request, context);
    };
    const throttleMs = async (): Promise<number> =>
      (await till.ask(metadataApi, 12, metadataRequest({ topics: [] }))).throttleTimeMs;
    near(await throttleMs(), 500);
    costMs = 500;
    near(await throttleMs(), 1_000);
  },
);

for (const [work, count] of [
  ['decoding', 5_000],
  ['handler', 1_000],
] as const)
  onBroker(`request_percentage counts the slices of the ${work}`, async ({ from, limit, server }) => {
    await limit({ 'client-id': 'till' }, { request_percentage: 10 });
    const till = await Caller.open(from);
    const monotonic = server.clock.monotonic.bind(server.clock);
    let spentMs = 0;
    server.clock.monotonic = () => (monotonic() + spentMs) as MonotonicMs;
    // Only the first slice takes time.
    server.ports.timers.budget.isSpent = () => {
      spentMs = 150;
      return false;
    };
    const topics = Array.from({ length: count }, () => metadataRequestTopic({ name: 'orders' }));
    near((await till.ask(metadataApi, 12, metadataRequest({ topics }))).throttleTimeMs, 500);
  });

onBroker(
  'an old producer pays for its bytes, and for the time of their conversion',
  async ({ from, limit }) => {
    const write = async (caller: Caller, records: Uint8Array, count = 1): Promise<number> => {
      const partitionData = Array.from({ length: count }, () => ({ index: 0, records }));
      const request = produceOf('orders', partitionData, { acks: 1, timeoutMs: 5_000 });
      return (await caller.ask(produceApi, 2, request)).throttleTimeMs;
    };
    await limit({ 'client-id': 'bytes' }, { producer_byte_rate: 10_000 });
    await limit({ 'client-id': 'time' }, { request_percentage: 10 });
    near(
      await write(await Caller.open(from, 'bytes'), messageSet({ magic: 0, value: 'x'.repeat(20_000) })),
      1_000,
    );
    // The client has saved up 100 ms, and gets as much each second.
    const wrapper = gzipWrapper({ magic: 0 }, messageSet({ magic: 0 }));
    near(await write(await Caller.open(from, 'time'), wrapper, 150 / simConversionMs), 500);
  },
);

onBroker(
  'CreateTopics 0 has no throttle time, and its client is paused all the same',
  async ({ from, limit, seconds }) => {
    await limit({ 'client-id': 'till' }, { controller_mutation_rate: 10 });
    const till = await Caller.open(from);
    assert.deepEqual(await till.create(0, { first: 60 }), ['first NONE', 0]);
    assert.equal(await seconds(() => till.create(0, { second: 1 })), 5);
  },
);

onBroker('an old consumer pays for the time of its conversion', async ({ from, limit }) => {
  await limit({ 'client-id': 'till' }, { request_percentage: (simConversionMs / 10) * 0.5 });
  const till = await Caller.open(from);
  assert.equal((await till.read())[1], 0);
  // The client has saved up half of a conversion, and gets as much each second.
  near((await till.ask(fetchApi, 3, fetchOf('orders'))).throttleTimeMs, 1_000);
});

const schemas = await catalog(['api', 'own']);

onBroker('request_percentage pauses no API that is guarded as between nodes', async (fixture) => {
  const { from, limit, broker, server, seconds } = fixture;
  await limit({ 'client-id': 'till' }, { request_percentage: 10 });
  const till = await Caller.open(from);
  const monotonic = server.clock.monotonic.bind(server.clock);
  let spentMs = 0;
  server.clock.monotonic = () => (monotonic() + spentMs) as MonotonicMs;
  const routes = broker.routes.filter(({ guard, api }) => guard === 'betweenNodes' || api === metadataApi);
  assert.ok(routes.some(({ api }) => api.name === 'FindUnreadRecords'));
  const paused: string[] = [];
  for (const route of routes) {
    route.handle = (request, context) => {
      spentMs += 500;
      return route.failure(request, errorCode.INVALID_REQUEST, context);
    };
    const { api, minVersion: version } = route;
    const entry = schemas.find((one) => one.api?.key === api.key && one.message.kind === 'request')!;
    await till.ask(api, version, randomMessage(entry, version, new Prng(1)));
    if ((await seconds(() => till.ask(apiVersionsApi, 0, apiVersionsRequest()))) > 0) paused.push(api.name);
  }
  assert.deepEqual(paused, ['Metadata']);
});

onBroker('topics that are created automatically count as mutations', async ({ from, limit, world }) => {
  await limit({ user: null }, { controller_mutation_rate: 1 });
  const till = await Caller.open(from);
  const topics = ['a', 'b', 'c', 'd'].map((name) => metadataRequestTopic({ name }));
  const known = async (): Promise<number> => {
    const response = await till.ask(
      metadataApi,
      12,
      metadataRequest({ topics, allowAutoTopicCreation: true }),
    );
    return response.topics.filter(({ errorCode: code }) => code === errorCode.NONE).length;
  };
  assert.equal(await known(), 2);
  await world.sleep(1_000);
  assert.equal(await known(), 3);
});

onBroker('invalid quotas are rejected, and change nothing', async ({ limit, admin }) => {
  const invalid: [QuotaOwner, Record<string, number>, RegExp][] = [
    [{}, { producer_byte_rate: 1 }, /empty/],
    [{ user: '' }, { producer_byte_rate: 1 }, /Empty user/],
    [{ user: 'ada' }, { consumer_byte_rate: 1, request_percentage: Number.NaN }, /greater than 0/],
    [{ user: 'ada' }, { request_percentage: Infinity }, /too large/],
    [{ user: 'ada' }, { connection_creation_rate: 1 }, /Invalid configuration key/],
    [{ user: 'ada', ip: null }, { connection_creation_rate: 1 }, /cannot be combined/],
    [{ ip: 'example.org' }, { connection_creation_rate: 1 }, /not an IP address/],
  ];
  for (const [owner, quotas, message] of invalid) await assert.rejects(limit(owner, quotas), message);
  assert.equal((await describeQuotas(admin.cluster, { user: 'ada' })).size, 0);
  await assert.rejects(describeQuotas(admin.cluster, { user: 'ada', ip: null }), /cannot combine/);
});

/** Opens `count` connections at once. Returns how many of them get a response. */
async function served(from: SimMachine, count: number, port = brokerPort): Promise<number> {
  const attempts = Array.from({ length: count }, async () =>
    (await Caller.open(from, 'till', { port })).ask(apiVersionsApi, 0, apiVersionsRequest()),
  );
  return (await Promise.allSettled(attempts)).filter(({ status }) => status === 'fulfilled').length;
}

onBroker(
  'connections of an address above its rate wait up to a second, and further ones are refused',
  async (fixture) => {
    const { world, from, limit, seconds, broker } = fixture;
    await limit({ ip: from.address }, { connection_creation_rate: 5 });
    assert.equal(await seconds(async () => assert.equal(await served(from, 30), 10)), 1);
    assert.equal(await served(world.machine('10.0.0.7'), 30), 30);
    await world.sleep(2_000);
    assert.equal(await seconds(async () => assert.equal(await served(from, 5), 5)), 0);

    const registry = new MetricRegistry(100);
    broker.observe(registry);
    const families = [...registry.families()].filter(({ definition }) =>
      /quota|throttled/.test(definition.name),
    );
    const lines = families.flatMap(({ definition, sources }) =>
      [...sources].flatMap((source) =>
        [...source()].map(([labels, value]) => `${definition.name} ${labels.join()} ${Math.round(value)}`),
      ),
    );
    assert.deepEqual(lines, [
      'caudal_quota_limit connection_creation_rate,,,10.0.0.8 5',
      'caudal_quota_used_total connection_creation_rate,,,10.0.0.8 15',
      'caudal_quota_throttled_seconds_total connection_creation_rate,,,10.0.0.8 3',
      'caudal_connections_throttled_total delayed 5',
      'caudal_connections_throttled_total refused 20',
    ]);
  },
);

onBroker(
  'a listener has its own rate and number of connections, and the broker has a rate for all listeners',
  async ({ world, from, admin }) => {
    assert.equal(await served(from, 20, 9094), 4);
    await world.sleep(2_000);
    assert.equal(await served(from, 20, 9094), 2);
    const set = new Map([['max.connection.creation.rate', '5']]);
    await alterConfigs(admin.cluster, { type: 'broker', name: '' }, { set, remove: [] });
    const counts = await Promise.all([served(from, 20), served(from, 20, 9095)]);
    assert.equal(counts[0] + counts[1], 10);
  },
  [
    'listeners=PLAINTEXT://10.0.0.1:9092,OUTSIDE://10.0.0.1:9094,THIRD://10.0.0.1:9095',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,THIRD:PLAINTEXT',
    'listener.name.outside.max.connection.creation.rate=2',
    'listener.name.outside.max.connections=6',
  ],
);

test('default quotas slow down no follower, and the quota of mutations is for the whole cluster', async () => {
  const three = new ClusterOfThree(2, settings);
  const { world, client } = three;
  const from = world.machine('10.0.0.8');
  await world.run(async () => {
    await three.startAll();
    await three.create('orders', [1, 2, 3], { 'min.insync.replicas': '3' });
    await alterQuotas(client.cluster, { user: null }, { consumer_byte_rate: 1, controller_mutation_rate: 2 });
    await world.sleep(500);
    const callers = await Promise.all(
      three.machines.map(({ address }) => Caller.open(from, 'till', { host: address })),
    );
    const [one, two, third] = callers as [Caller, Caller, Caller];
    const began = from.clock.monotonic();
    await times(10, () => one.write());
    assert.ok(from.clock.monotonic() - began < 1_000);

    const [results, throttleMs] = await one.create(7, { 'bad name': 2, a: 22, b: 1, orders: 1 });
    assert.equal(
      results,
      'a NONE, b THROTTLING_QUOTA_EXCEEDED, bad name INVALID_TOPIC_EXCEPTION, orders TOPIC_ALREADY_EXISTS',
    );
    near(throttleMs, 10_000);
    const topics = [{ name: 'a', count: 23, assignments: null }];
    const growth = await two.ask(createPartitionsApi, 3, { topics, timeoutMs: 1_000, validateOnly: false });
    assert.equal(growth.results[0]?.errorCode, errorCode.THROTTLING_QUOTA_EXCEEDED);
    assert.ok(growth.throttleTimeMs > 9_000);
    const deletion = await third.ask(deleteTopicsApi, 5, deleteTopicsRequest({ topicNames: ['a'] }));
    assert.equal(deletion.responses[0]?.errorCode, errorCode.THROTTLING_QUOTA_EXCEEDED);
    const old = await Caller.open(from);
    assert.equal((await old.create(5, { c: 1 }))[0], 'c NONE', 'an old version is only slowed down');
    await world.sleep(11_000);
    assert.equal((await two.create(7, { b: 1 }))[0], 'b NONE');
  });
});
