/** Clients that freeze or wait beside a whole broker with tiny budgets for responses and requests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import '../../../broker/server/api/fetch/old/old-fetch.ts';
import type { Budget } from '../../../broker/budget/budget.ts';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { nameOfClient } from '../../../broker/budget/client-key.ts';
import { frozenSenderMs } from '../../../broker/server/connection/request-memory.ts';
import { frozenReaderMs } from '../../../broker/server/connection/response-memory.ts';
import type { Stream, StreamHandler } from '../../../common/port/network.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { fetchOf, produceOf } from '../../support/wire/requests.ts';
import { assertWithin } from '../scenario/scenario.ts';
import { ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { rawClientAt } from '../world/sim-request.ts';

const limit = 4 << 20;
const batchOfBytes = (bytes: number): Uint8Array =>
  batchOf([record(new Uint8Array(bytes), { timestamp: -1 })]);
const batch = batchOfBytes(200_000);
const zeros = (length: number): number[] => Array.from({ length }, () => 0);

const frameOf = <Request>(api: Api<Request, unknown>, version: number, request: Request): Uint8Array =>
  requestFrame(api, version, requestBody(api, version, request), { clientId: 'faulty' });
const largeFetch = (version = 12): Uint8Array => frameOf(fetchApi, version, fetchOf('large'));

class Client implements StreamHandler {
  readonly stream: Stream;
  receivedBytes = 0;
  /** It stops reading when it has received so much. */
  bytesMax = Infinity;

  constructor(stream: Stream) {
    this.stream = stream;
  }

  send(bytes: Uint8Array): void {
    this.stream.write([bytes], () => {});
  }

  onBytes({ length }: Uint8Array): void {
    this.receivedBytes += length;
    if (this.receivedBytes >= this.bytesMax) this.stream.pause();
  }

  nextBuffer(): undefined {}
  onClose(): void {}
  onDrain(): void {}
}

class Bench {
  readonly cluster = new ScriptedCluster(1);
  readonly world = this.cluster.world;
  readonly #ports = this.world.machine('10.9.0.1').ports;
  readonly #host = this.cluster.machine(1).address;
  readonly good = rawClientAt(this.#ports, this.#host, 60_000);
  readonly clients: Client[] = [];
  peakBytes = 0;

  async open(bytes: Uint8Array, isFrozen = false): Promise<Client> {
    const target = { host: this.#host, port: brokerPort, timeoutMs: 1_000 };
    const client = await this.#ports.network.connect(target, (stream) => new Client(stream));
    if (isFrozen) client.stream.pause();
    client.send(bytes);
    this.clients.push(client);
    return client;
  }

  openMany(count: number, bytes: Uint8Array, isFrozen = false): Promise<Client[]> {
    return Promise.all(zeros(count).map(() => this.open(bytes, isFrozen)));
  }
}

/** Each story must stay within the budget, and leave nothing in it. */
function story(
  kind: 'requests' | 'responses' | 'sockets',
  title: string,
  tell: (bench: Bench, budget: Budget) => Promise<void>,
): void {
  test(title, () => {
    const bench = new Bench();
    const { cluster, world, good } = bench;
    cluster.machine(1).budgetTable = budgetTable(ampleLimits, { [kind]: limit });
    return world.run(async () => {
      await cluster.startAll();
      for (const name of ['large', 'small']) await good.createTopic(name, { replicas: [[1, 2]] });
      for (const _ of zeros(5)) assert.equal((await good.produce('large', batch)).errorCode, 0);
      await good.produce('small', batchOfBytes(1_000));
      const budget = cluster.broker(1).budgets[kind];
      world.afterEachEvent = () => (bench.peakBytes = Math.max(bench.peakBytes, budget.used));
      await tell(bench, budget);
      assert.ok(bench.peakBytes > limit / 4 && bench.peakBytes < 1.2 * limit, `${bench.peakBytes} bytes`);
      for (const { stream } of bench.clients) stream.destroy();
      await world.sleep(1_000);
      assert.equal(budget.used, 0);
    });
  });
}

for (const version of [2, 12])
  story(
    'responses',
    `frozen readers of version ${version} are named and closed, and others go on`,
    async (bench, budget) => {
      const { cluster, world, good } = bench;
      await bench.openMany(40, largeFetch(version), true);
      await world.sleep(1_000);
      assert.equal(nameOfClient(budget.largest(1)[0]!.client).clientId, 'faulty');
      await assertWithin(cluster, 100, good.produce('large', batch));
      await assertWithin(cluster, 100, good.fetch('small', {}));
      const reader = await bench.open(largeFetch());
      await world.sleep(400);
      reader.send(largeFetch());
      await world.sleep(100);
      assert.ok(reader.receivedBytes > batch.length, 'the second fetch has a batch');
      assert.equal(budget.measures.closed, 0);
      await world.sleep(frozenReaderMs);
      assert.ok(budget.measures.closed > 0 && budget.used < limit / 2);
    },
  );

story('responses', 'a frozen reader stays connected while nobody needs its memory', async (bench, budget) => {
  await bench.open(largeFetch(), true);
  await bench.world.sleep(3 * frozenReaderMs);
  assert.ok(budget.used > batch.length);
});

story(
  'responses',
  'a slow reader gets its whole response while frozen readers are closed',
  async (bench, budget) => {
    const slow = await bench.open(largeFetch(), true);
    await bench.world.sleep(200);
    for (const _ of zeros(14)) {
      await bench.openMany(2, largeFetch(), true);
      slow.bytesMax = slow.receivedBytes + 50_000;
      slow.stream.resume();
      await bench.world.sleep(frozenReaderMs / 2);
    }
    assert.ok(budget.measures.closed > 0);
    assert.ok(slow.receivedBytes > 3 * batch.length, `${slow.receivedBytes} bytes`);
  },
);

story(
  'responses',
  'large Metadata responses of frozen clients wait, and that of another client does not',
  async (bench, budget) => {
    const topics = zeros(2_100).map((_, at) => metadataRequestTopic({ name: String(at).padEnd(90, 'x') }));
    const request = metadataRequest({ topics, allowAutoTopicCreation: false });
    await bench.openMany(12, frameOf(metadataApi, 9, request), true);
    await bench.world.sleep(1_000);
    await assertWithin(bench.cluster, 1_000, bench.good.request(metadataApi, 9, request));
    await bench.world.sleep(frozenReaderMs);
    assert.ok(budget.measures.closed > 0);
  },
);

story(
  'requests',
  'half-sent requests are closed when another request needs their memory',
  async (bench, budget) => {
    const half = frameOf(produceApi, 9, produceOf('large', batch)).subarray(0, 100_000);
    for (const _ of zeros(20)) await bench.open(half);
    await bench.world.sleep(100);
    await assertWithin(bench.cluster, 100, bench.good.produce('small', batchOfBytes(20_000)));
    await assertWithin(bench.cluster, 3 * frozenSenderMs, bench.good.produce('large', batch));
    assert.ok(budget.measures.closed > 0);
  },
);

story(
  'requests',
  'a producer that stalls beside an overload is not closed, and its record is stored',
  async (bench, budget) => {
    const frame = frameOf(produceApi, 9, produceOf('large', batch));
    const stalled = await bench.open(frame.subarray(0, 100_000));
    bench.cluster.machine(2).pause();
    await bench.openMany(20, Buffer.concat([frame, frame]));
    await bench.world.sleep(1.5 * frozenSenderMs);
    bench.cluster.machine(2).resume();
    stalled.send(frame.subarray(100_000));
    await bench.world.sleep(3_000);
    assert.deepEqual([budget.measures.closed, await bench.good.highWatermark('large')], [0, 46]);
  },
);

story(
  'requests',
  'pipelined Produce requests wait beside a stalled follower, and all are stored',
  async (bench) => {
    const frame = frameOf(produceApi, 9, produceOf('large', batch));
    bench.cluster.machine(2).pause();
    await bench.openMany(8, Buffer.concat(zeros(5).map(() => frame)));
    await bench.world.sleep(500);
    bench.cluster.machine(2).resume();
    await bench.world.sleep(2_000);
    assert.equal(await bench.good.highWatermark('large'), 45);
  },
);

story(
  'sockets',
  'the receive queues of many producers shrink, and all records are stored',
  async (bench, budget) => {
    const frame = frameOf(produceApi, 9, produceOf('large', batch));
    for (const _ of zeros(50)) {
      await bench.open(Buffer.concat([frame, frame]));
      await bench.world.sleep(200);
    }
    assert.equal(nameOfClient(budget.largest(1)[0]!.client).clientId, 'faulty');
    await bench.world.sleep(2_000);
    assert.equal(await bench.good.highWatermark('large'), 105);
  },
);

story('requests', 'long fetches with many partitions take turns', async (bench) => {
  const request = fetchOf('small', { offset: 1, minBytes: 1, maxWaitMs: 600_000 });
  request.topics = zeros(500).map(() => request.topics[0]!);
  const clients = await bench.openMany(15, frameOf(fetchApi, 12, request));
  await bench.world.sleep(3_000);
  assert.ok(clients.filter(({ receivedBytes }) => receivedBytes > 0).length >= 12);
});
