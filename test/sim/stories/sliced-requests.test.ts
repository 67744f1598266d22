/** Requests about very many names take many turns. Changes and faults between those turns leave their results true. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../common/base/prng.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { createPartitionsApi } from '../../../common/protocol/generated/create-partitions.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import {
  deleteRecordsApi,
  type DeleteRecordsResponse,
} from '../../../common/protocol/generated/delete-records.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../common/protocol/generated/describe-configs.ts';
import { fetchApi, fetchRequest } from '../../../common/protocol/generated/fetch.ts';
import { incrementalAlterConfigsApi } from '../../../common/protocol/generated/incremental-alter-configs.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../../common/protocol/generated/list-offsets.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { recordBytesLength } from '../../../common/protocol/writer.ts';
import { AuditLog } from '../../../broker/server/access/audit-log.ts';
import { withAuthorizer } from '../../support/access-rules.ts';
import { type Actors, play, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { ConnectError } from '../../../common/port/network.ts';
import { RequestSlicer, stepsAtOnce } from '../../../broker/server/request-slicer.ts';
import { contextOf } from '../metadata/admin-fixture.ts';
import { createTopicsOf, fetchOf } from '../../support/wire/requests.ts';

const numbers = (length: number): number[] => Array.from({ length }, (_, at) => at);
/** They need three commands, and a forwarded request with them is decoded in slices. */
const names = numbers(450).map((at) => `${'long-'.repeat(8)}${at}`);
const codesOf = (results: readonly { errorCode: number }[]): string[] =>
  results.map(({ errorCode }) => errorName(errorCode));
const existing = ({ cluster }: Actors): string[] =>
  names.filter((name) => cluster.partitions(name).length > 0);

async function createAll({ client }: Actors): Promise<void> {
  await client.ask(1, { api: createTopicsApi, version: 4, request: createTopicsOf(names) });
}

const remove = ({ client }: Actors, id: number, topicNames: string[]) =>
  client.ask(id, { api: deleteTopicsApi, version: 5, request: deleteTopicsRequest({ topicNames }) });

/** Resolves when long work of broker 1 asks for its slice with this number. That work waits until `meanwhile` has ended. */
function interrupt({ cluster }: Actors, slice: number, meanwhile: () => unknown): Promise<void> {
  const { budget } = cluster.machine(1).ports.timers;
  const nextSlice = budget.nextSlice.bind(budget);
  let count = 0;
  return new Promise((resolve) => {
    budget.nextSlice = async () => {
      if (++count === slice) {
        await nextSlice();
        await meanwhile();
        resolve();
      }
      return nextSlice();
    };
  });
}

function fetchMany({ client }: Actors) {
  const offsets = Array<number>(2_100).fill(0);
  const request = fetchOf(orders, { offsets, partitionMaxBytes: 1_000, sessionEpoch: 0 });
  return client.ask(1, { api: fetchApi, version: 12, request });
}

scenario('changes of many topics reach each one, except a topic that is named twice', async (actors) => {
  const { cluster, client } = actors;
  await createAll(actors);
  const resourceOf = (resourceName: string, at: number) => ({
    resourceType: 2,
    resourceName,
    configurationKeys: ['retention.ms'],
    configs: [{ name: 'retention.ms', configOperation: 0, value: `${1e9 + (at % 3)}` }],
  });
  const resources = names.map(resourceOf);
  const alter = async (all: typeof resources) =>
    codesOf(
      (
        await client.ask(2, {
          api: incrementalAlterConfigsApi,
          version: 1,
          request: { resources: all, validateOnly: false },
        })
      ).responses,
    );
  const fine = names.map(() => 'NONE');
  assert.deepEqual(await alter(resources), fine);
  const { results } = await client.ask(2, {
    api: describeConfigsApi,
    version: 4,
    request: describeConfigsRequest({ resources }),
  });
  assert.deepEqual(
    results.map(({ resourceName, configs }) => [resourceName, configs[0]!.value]),
    resources.map(({ resourceName, configs }) => [resourceName, configs[0]!.value]),
  );
  assert.deepEqual(await alter([...resources, resources[0]!]), [
    ...fine.with(0, 'INVALID_REQUEST'),
    'INVALID_REQUEST',
  ]);
  const topics = names.map((name) => ({ name, count: 2, assignments: null }));
  await client.ask(2, {
    api: createPartitionsApi,
    version: 3,
    request: { topics, timeoutMs: 30_000, validateOnly: false },
  });
  assert.ok(names.every((name) => cluster.partitions(name).length === 2));
  await remove(actors, 2, [...names, names[0]!]);
  assert.deepEqual(existing(actors), [names[0]]);
});

scenario(
  'a controller that is deposed between two commands reports the topics that it has deleted',
  async (actors) => {
    const { cluster } = actors;
    await createAll(actors);
    const deletion = remove(actors, 1, names);
    await cluster.until(() => cluster.partitions(names[0]).length === 0);
    cluster.cut(1, 2, 3);
    const codes = codesOf((await deletion).responses);
    assert.deepEqual([...new Set(codes)], ['NONE', 'NOT_CONTROLLER']);
    assert.deepEqual(
      existing(actors),
      names.filter((_, at) => codes[at] === 'NOT_CONTROLLER'),
    );
  },
);

scenario('Metadata shows one image, although a topic is deleted between its slices', async (actors) => {
  await createAll(actors);
  const request = metadataRequest({ topics: names.map((name) => metadataRequestTopic({ name })) });
  const [, { topics }] = await Promise.all([
    interrupt(actors, 2, () => remove(actors, 1, names.slice(-1))),
    actors.client.ask(1, { api: metadataApi, version: 12, request }),
  ]);
  assert.equal(existing(actors).length, names.length - 1);
  assert.deepEqual(
    codesOf(topics),
    names.map(() => 'NONE'),
  );
});

scenario('a fetch session gets a record that arrives between the slices of its response', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1]);
  const [, { sessionId, responses }] = await Promise.all([
    interrupt(actors, 20, () => client.write(1, 'late')),
    fetchMany(actors),
  ]);
  const { partitions } = responses[0]!;
  assert.deepEqual([partitions.length, partitions[0]!.highWatermark], [2_100, 0]);
  const next = await client.ask(1, {
    api: fetchApi,
    version: 12,
    request: fetchRequest({ sessionId, sessionEpoch: 1 }),
  });
  const first = next.responses[0]!.partitions.find(({ partitionIndex }) => partitionIndex === 0);
  assert.ok(recordBytesLength(first?.records ?? null) > 0);
});

/** DeleteRecords reaches only the last of these partitions after a pause. */
const deletionOf = (indexOf: (at: number) => number) => ({
  timeoutMs: 1_000,
  topics: [
    {
      name: orders,
      partitions: numbers(stepsAtOnce + 1).map((at) => ({ partitionIndex: indexOf(at), offset: -1 })),
    },
  ],
});

scenario('DeleteRecords spares a topic that gets the name between its slices', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1]);
  const [, { topics }] = await Promise.all([
    interrupt(actors, 1, async () => {
      await remove(actors, 1, [orders]);
      await cluster.create(orders, [1]);
      assert.equal(await client.write(1, 'new'), 0);
    }),
    client.ask(1, { api: deleteRecordsApi, version: 2, request: deletionOf((at) => stepsAtOnce - at) }),
  ]);
  assert.equal(cluster.log(1).logStartOffset, 0);
  assert.equal(codesOf(topics[0]!.partitions).at(-1), 'NOT_LEADER_OR_FOLLOWER');
});

scenario('DeleteRecords spares the records that arrive between its slices', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1]);
  await client.write(1, 'old');
  await Promise.all([
    interrupt(actors, 1, async () => assert.equal(await client.write(1, 'new'), 1)),
    client.ask(1, { api: deleteRecordsApi, version: 2, request: deletionOf((at) => stepsAtOnce - at) }),
  ]);
  assert.equal(cluster.log(1).logStartOffset, 1);
});

scenario('DeleteRecords spares a partition that has an election between its slices', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 1]);
  await client.write(2, 'old');
  const [, { topics }] = await Promise.all([
    interrupt(actors, 1, async () => {
      await cluster.stop(2);
      await cluster.until(() => cluster.replica(1).leader !== undefined);
    }),
    client.ask(1, { api: deleteRecordsApi, version: 2, request: deletionOf((at) => stepsAtOnce - at) }),
  ]);
  assert.equal(cluster.log(1).logStartOffset, 0);
  assert.equal(codesOf(topics[0]!.partitions).at(-1), 'NOT_LEADER_OR_FOLLOWER');
});

scenario(
  'DeleteRecords returns its deletions for the audit log after its client has closed',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1]);
    await client.write(1, 'old');
    const { timers, clock } = cluster.machine(1).ports;
    const slicer = new RequestSlicer(timers.budget, clock);
    const context = { ...contextOf(deleteRecordsApi.key, 2), slicer, isClosed: () => true };
    const route = cluster.broker(1).routes.find(({ api }) => api.key === deleteRecordsApi.key)!;
    const { topics } = (await route.handle(
      deletionOf((at) => at),
      context,
    )) as DeleteRecordsResponse;
    const { partitions } = topics[0]!;
    assert.deepEqual([partitions.length, partitions[0]!.lowWatermark], [stepsAtOnce, 1]);
  },
);

test('a broker audits a large change that it has forwarded, after its client has closed', (context) =>
  play(
    1,
    async ({ cluster, client }) => {
      const changed = context.mock.method(AuditLog.prototype, 'changed');
      cluster.cut(1, 2);
      const request = createTopicsOf(names.slice(0, 100));
      await assert.rejects(
        client.ask(2, { api: createTopicsApi, version: 7, timeoutMs: 100, request }),
        PeerError,
      );
      await cluster.world.sleep(50);
      cluster.heal();
      await cluster.world.sleep(3_000);
      const linesByNode = Map.groupBy(changed.mock.calls, (call) => call.this);
      assert.deepEqual(
        Array.from(linesByNode.values(), (lines) => lines.length),
        [100, 100],
      );
    },
    Object.entries({ ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }).map((entry) => entry.join('=')),
  ));

for (const fault of ['stop', 'cutPower', 'deletion'] as const)
  scenario(
    `large requests end with a whole response or none after a ${fault} at a random slice`,
    async (actors, seed) => {
      const { cluster, client } = actors;
      await cluster.create(orders, [1, 2, 3]);
      await client.write(1, 'kept');
      const topics = [
        {
          name: orders,
          partitions: numbers(2_100).map(() => ({
            ...listOffsetsRequestPartition({ timestamp: -1 }),
            offset: 0,
          })),
        },
      ];
      const lists = Promise.allSettled([
        fetchMany(actors).then(({ responses }) => responses),
        client
          .ask(1, { api: listOffsetsApi, version: 7, request: listOffsetsRequest({ replicaId: -1, topics }) })
          .then((response) => response.topics),
        client
          .ask(1, { api: deleteRecordsApi, version: 2, request: { topics, timeoutMs: 1_000 } })
          .then((response) => response.topics),
      ]);
      await interrupt(
        actors,
        new Prng(seed).between(1, 600),
        () => fault === 'deletion' && remove(actors, 2, [orders]),
      );
      if (fault !== 'deletion') await cluster[fault](1);
      for (const list of await lists) {
        if (list.status === 'rejected')
          assert.ok(
            fault !== 'deletion' && (list.reason instanceof PeerError || list.reason instanceof ConnectError),
            String(list.reason),
          );
        else assert.equal(list.value[0]!.partitions.length, 2_100);
      }
      assert.deepEqual(
        cluster.warnings.filter((line) => /request failed|unexpected/.test(line)),
        [],
      );
      if (fault !== 'deletion') assert.deepEqual(await cluster.values(2), ['kept']);
    },
  );
