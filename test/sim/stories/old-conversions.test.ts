/** All old clients of a broker share one converter. These stories have a whole broker, and a converter that is busy or dead. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import { ConverterError, type RecordConverter } from '../../../common/port/record-converter.ts';
import { sleep } from '../../../common/port/timers.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { gzipWrapper, messageSet, oldEntry, snappyOfRepeats } from '../../support/wire/message-sets.ts';
import { entriesOf } from '../../support/wire/old-fetch.ts';
import { fetchOf, produceOf } from '../../support/wire/requests.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { askOn } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';

const timeoutMs = 600_000;

class OldClient {
  readonly #connection: PeerConnection;

  constructor(connection: PeerConnection) {
    this.#connection = connection;
  }

  /** Sends all sets in one request. Returns the name of each error code. */
  async write(sets: readonly Uint8Array[]): Promise<string[]> {
    const partitionData = sets.map((records) => ({ index: 0, records }));
    const request = produceOf('orders', partitionData, { acks: 1, timeoutMs });
    const { responses } = await askOn(this.#connection, { api: produceApi, version: 2, request, timeoutMs });
    return responses[0]!.partitionResponses.map(({ errorCode }) => errorName(errorCode));
  }

  /** Returns all values, or the name of the error code. */
  async read(): Promise<string[] | string> {
    const request = fetchOf('orders');
    const { responses } = await askOn(this.#connection, { api: fetchApi, version: 3, request, timeoutMs });
    const { errorCode, records } = responses[0]!.partitions[0]!;
    if (errorCode !== 0) return errorName(errorCode);
    const entries = entriesOf(wholeRecordBytes(records));
    return entries.flatMap((entry) => entry.records.map(({ value }) => Buffer.from(value!).toString()));
  }
}

interface Fixture {
  readonly world: SimWorld;
  readonly thread: { isDead: boolean; jobs: number };
  readonly connect: () => Promise<OldClient>;
}

/** Like the real thread, the converter of this broker does one job at a time. The topic `orders` has the record `first`. */
function story(title: string, play: (fixture: Fixture) => Promise<void>): void {
  test(title, async () => {
    const world = new SimWorld(1);
    const server = world.machine('10.0.0.1');
    const from = world.machine('10.0.0.8');
    const thread = { isDead: false, jobs: 0 };
    let last: Promise<unknown> = Promise.resolve();
    function inTurn<Result>(convert: () => Promise<Result>): Promise<Result> {
      const result = last.then(async () => {
        await sleep(server.ports.timers, 10);
        if (thread.isDead) throw new ConverterError('planned death');
        thread.jobs++;
        return convert();
      });
      last = result.catch(() => undefined);
      return result;
    }
    const converter: RecordConverter = {
      up: (job) => inTurn(() => server.ports.converter.up(job)),
      down: (job) => inTurn(() => server.ports.converter.down(job)),
    };
    const target = { host: server.address, port: brokerPort, timeoutMs };
    const connect = async (): Promise<OldClient> =>
      new OldClient(await PeerConnection.open(from.ports, target, 'old'));
    await world.run(async () => {
      const ports = { ...server.ports, converter };
      await startBroker({ address: server.address, ports }, { settings: ['message.max.bytes=8000000'] });
      await new SimClient(world.machine('10.0.0.9'), server).produce('orders', ['first']);
      await play({ world, thread, connect });
    });
  });
}

const wrapperOf = (value: string): Buffer => gzipWrapper({ magic: 0 }, messageSet({ magic: 0, value }));

story(
  'a dead thread gives errors that clients retry, and the same connection then works',
  async (fixture) => {
    const client = await fixture.connect();
    fixture.thread.isDead = true;
    assert.deepEqual(await client.write([wrapperOf('refused')]), ['NOT_LEADER_OR_FOLLOWER']);
    assert.equal(await client.read(), 'NOT_LEADER_OR_FOLLOWER');
    fixture.thread.isDead = false;
    assert.deepEqual(await client.write([wrapperOf('second')]), ['NONE']);
    assert.deepEqual(await client.read(), ['first', 'second']);
  },
);

story('a connection with very many wrappers does not keep other clients waiting', async (fixture) => {
  const greedy = await fixture.connect();
  const other = await fixture.connect();
  const values = Array.from({ length: 400 }, (_, at) => `${at}`);
  const requests = Array.from({ length: 10 }, (_, at) => values.slice(40 * at, 40 * (at + 1)));
  const flood = Promise.all(requests.map((ofRequest) => greedy.write(ofRequest.map(wrapperOf))));
  await fixture.world.sleep(100);
  assert.deepEqual((await other.read())[0], 'first');
  assert.ok(fixture.thread.jobs < 50, `the fetch has waited for ${fixture.thread.jobs} jobs`);
  await flood;
  assert.deepEqual(await other.read(), ['first', ...values]);
});

story('the batches of all requests together may outgrow their sets only within a limit', async (fixture) => {
  // The broker writes snappy in blocks of 32 KiB, so each batch repeats the noise and has 2.4 MB.
  const entry = oldEntry({ magic: 0, value: crypto.getRandomValues(new Uint8Array(60_000)) });
  const wrapper = oldEntry({
    magic: 0,
    attributes: compressionCodec.snappy,
    value: snappyOfRepeats(entry, 40),
  });
  // The small wrappers keep each request waiting, while it holds its large batches.
  const sets = [...Array<Buffer>(10).fill(wrapper), ...Array<Buffer>(60).fill(wrapperOf('small'))];
  const clients = [await fixture.connect(), await fixture.connect()];
  const answers = await Promise.all(clients.map((client) => client.write(sets)));
  const large = answers.flatMap((codes) => codes.slice(0, 10));
  assert.deepEqual(new Set(large), new Set(['NONE', 'NOT_LEADER_OR_FOLLOWER']));
  assert.deepEqual(new Set(answers.flatMap((codes) => codes.slice(10))), new Set(['NONE']));
  assert.deepEqual(await clients[1]!.write([wrapper]), ['NONE']);
});
