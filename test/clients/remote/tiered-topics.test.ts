/**
 * Tiered topics with three brokers, SeaweedFS and unmodified clients. The tests are the steps of one story: a cluster gets a bucket, its
 * records move there and are read, and then a disk, the bucket and an object fail.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, before, suite, test } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { isLongForm } from '../../support/length.ts';
import { longWaitMs, patienceMs } from '../../support/patience.ts';
import { kcat as runKcat } from '../../support/programs/kcat.ts';
import { OfficialTools, type ToolName } from '../../support/programs/official-tools.ts';
import { skipWithoutSeaweedFs, startSeaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { mustHold } from '../../support/violation.ts';
import { WireClient } from '../../support/wire/client.ts';
import { java, kafkajs, kcat } from '../conformance/clients.ts';
import { type Client, type Codec, codecs, type RecordRead } from '../conformance/commands.ts';
import { Fixture } from '../conformance/fixture.ts';
import { Queue, ShareDriver } from '../share/share-driver.ts';
import { eventually, statusOf, TieredCluster } from './tiered-cluster.ts';

const skip = (await skipWithout('java', 'kcat')) || (await skipWithoutSeaweedFs());
const onlyInBucket = '--config remote.storage.enable=true --config local.retention.ms=1';
const firstTime = Date.now() - 3_600_000;
/** The topic `orders` has this many records of each codec, and then an aborted and a committed transaction. */
const perCodec = 300;
const plain = perCodec * codecs.length;
const ordersEnd = plain + 4;

const range = (from: number, end: number): number[] =>
  Array.from({ length: end - from }, (_, at) => from + at);
const timeOf = (offset: number): number => firstTime + 1_000 * offset;
/** 2,000 bytes that no codec shrinks below a half. */
const valueOf = (offset: number): string =>
  createHash('shake256', { outputLength: 1_000 }).update(String(offset)).digest('hex');
const committedOrders = [...range(0, plain).map(valueOf), 'committed'];

function assertRecords(records: readonly RecordRead[], from: number, end: number): void {
  assert.deepEqual(
    records.map(({ offset }) => offset),
    range(from, end),
  );
  for (const { offset, timestamp, value } of records)
    assert.deepEqual([timestamp, String(value)], [timeOf(offset), valueOf(offset)]);
}

let world: TieredCluster;
let fixture: Fixture<TieredCluster['cluster']>;
let tools: OfficialTools;
let client: Client;

/** Returns the lines that the tool prints. */
async function tool(name: ToolName, args: string): Promise<string[]> {
  const output = await tools.run(name, ['--bootstrap-server', world.cluster.bootstrap, ...args.split(' ')]);
  assert.equal(output.exit, 0, output.stdout + output.stderr);
  return output.stdout.trimEnd().split('\n');
}

async function createTopic(topic: string, configs: string): Promise<void> {
  await tool('topics', `--create --topic ${topic} --replica-assignment 3:1:2 ${configs}`);
  await eventually(async () => assert.ok(await world.leaderOf(topic)));
}

async function write(topic: string, from: number, end: number, codec: Codec = 'none'): Promise<void> {
  const offsets = range(from, end);
  const records = offsets.map((at) => ({
    key: null,
    value: Buffer.from(valueOf(at)),
    timestamp: timeOf(at),
  }));
  assert.deepEqual(await client.produce({ topic, records, codec, idempotent: true }), offsets);
}

async function assertRead(reader: Client, topic: string, from: number, end: number): Promise<void> {
  assertRecords(await reader.read({ topic, offset: from, count: end - from }), from, end);
}

async function readByKcat(isolation: string): Promise<string[]> {
  const args = `-C -q -e -t orders -o beginning -X check.crcs=true -X isolation.level=${isolation}`;
  const output = await runKcat(['-b', world.cluster.bootstrap, ...args.split(' ')], {
    timeoutMs: patienceMs,
  });
  assert.equal(output.code, 0, output.stderr);
  return output.stdout.toString().trimEnd().split('\n');
}

const offsetAt = async (topic: string, time: string): Promise<number> =>
  Number((await tool('get-offsets', `--topic ${topic} --time ${time}`))[0]!.split(':')[2]);

const untilProblem = (reason: string | undefined, brokers = world.brokers): Promise<void> =>
  eventually(async () => {
    for (const broker of brokers) {
      const { isTested, problem } = await statusOf(broker);
      assert.deepEqual([isTested, problem?.reason], [true, reason], String(problem?.message));
    }
  });

suite('tiered topics', { skip }, () => {
  before(async () => {
    [world, tools] = await Promise.all([TieredCluster.start(startSeaweedFs), OfficialTools.start()]);
    fixture = new Fixture(world.cluster);
    client = await fixture.client(java);
  });
  after(async () => {
    await tools?.close();
    await fixture?.close();
    await world?.remove();
  });

  test('without a bucket, a tiered topic keeps its records on the disks', async () => {
    await createTopic('orders', onlyInBucket);
    for (const [at, codec] of codecs.entries())
      await write('orders', at * perCodec, (at + 1) * perCodec, codec);
    await client.transact({
      transactionalId: 't',
      topic: 'orders',
      aborted: 'aborted',
      committed: 'committed',
    });
    assert.equal(await offsetAt('orders', 'earliest-local'), 0);
    assert.equal((await statusOf(world.brokers[0]!)).url, null);
  });

  test('after a restart with a wrong key, each broker names the problem, and nothing leaves the disks', async () => {
    await world.writeKeys({ AWS_SECRET_ACCESS_KEY: 'the-wrong-secret' });
    await world.restartWithBucket();
    await untilProblem('credentials');
    const status = await statusOf(world.brokers[0]!);
    assert.equal(status.url, world.bucket.location.url);
    assert.match(status.problem!.message, /SignatureDoesNotMatch/);
    assert.equal(await world.metric('caudal_remote_problem{reason="credentials"}'), 3);
    assert.doesNotMatch(JSON.stringify(status) + (await world.log()), /the-wrong-secret|takes effect/);
    assert.deepEqual(await world.objects(), []);
    const [bytes, ...others] = await world.localBytes('orders');
    assert.deepEqual(others, [bytes, bytes]);
    assert.ok(bytes! > plain * 1_000);
    await eventually(async () => assert.equal(await world.metric('caudal_remote_pending_bytes'), bytes));
  });

  test('with the right key, the records move to the bucket, and the log and the metrics say so', async () => {
    const [bytes] = await world.localBytes('orders');
    const newest = await client.listOffset('orders', 0, 'max-timestamp');
    await world.writeKeys();
    await untilProblem(undefined);
    await world.untilOnlyInBucket('orders');
    assert.match(await world.log(), /"topics":"orders".*remote\.storage\.enable takes effect/);
    assert.equal((await world.objects('orders')).at(-1)?.endOffset, ordersEnd);
    assert.equal(await client.listOffset('orders', 0, 'max-timestamp'), newest);
    await eventually(async () => {
      const statuses = await Promise.all(world.brokers.map(statusOf));
      assert.ok(statuses.some(({ storedBytes }) => storedBytes === bytes));
      assert.equal(await world.metric('caudal_remote_stored_bytes'), bytes);
      for (const series of ['pending_bytes', 'oldest_pending_seconds', 'problem{reason="credentials"}'])
        assert.equal(await world.metric(`caudal_remote_${series}`), 0, series);
    });
    // SeaweedFS ignores checksums, so each upload is read back. A new leader may repeat an upload.
    for (const direction of ['upload', 'download']) {
      const moved = await world.metric(`caudal_remote_bytes_total{direction="${direction}"}`);
      assert.ok(moved > bytes! && moved < 3 * bytes!, `${direction}: ${moved} bytes for ${bytes}`);
    }
    await eventually(async () => {
      // With the wrong key, the adaptor has repeated each put without its checksum. The metric counts both as one.
      const { requests, repeatedPuts } = world.proxy;
      const calls = { ...requests, put: requests.put - repeatedPuts };
      for (const [operation, count] of Object.entries(calls)) {
        const counted = await world.metric(`caudal_remote_requests_total{operation="${operation}"}`);
        // A request without an answer may not have reached the proxy.
        const lost = await world.metric(
          `caudal_remote_errors_total{operation="${operation}",code="unavailable"}`,
        );
        const figures = `${operation}: the metric has ${counted} with ${lost} unanswered, and the proxy ${count}`;
        assert.ok(count <= counted && counted <= count + lost, figures);
      }
    });
  });

  test('Java and kcat read each codec from the bucket, by offset and by time', async () => {
    for (const reader of [client, await fixture.client(kcat)]) {
      await assertRead(reader, 'orders', 777, plain);
      await assertRead(reader, 'orders', 0, plain);
    }
    assert.ok((await world.metric('caudal_remote_read_buffer_bytes')) > 0);
    for (const kind of [java, kcat, kafkajs]) {
      const reader = await fixture.client(kind);
      assert.equal(await reader.listOffset('orders', 0, 'earliest'), 0, kind.name);
      for (const offset of codecs.map((_, at) => at * perCodec + 123))
        assert.equal(await reader.listOffset('orders', 0, timeOf(offset) - 1), offset, kind.name);
    }
  });

  test('read_committed hides the aborted transaction', async () => {
    assert.deepEqual(await readByKcat('read_committed'), committedOrders);
    assert.deepEqual((await readByKcat('read_uncommitted')).slice(plain), ['aborted', 'committed']);
    const args = `--partition 0 --offset ${plain} --max-messages 1 --isolation-level read_committed`;
    assert.deepEqual(await tool('console-consumer', `--topic orders ${args}`), ['committed']);
  });

  test('groups of Java, kcat and kafkajs read from the bucket', async () => {
    for (const kind of [java, kcat, kafkajs]) {
      const member = await (await fixture.client(kind)).join({ groupId: kind.name, topics: ['orders'] });
      await eventually(() => assert.equal(member.places.at(-1), `orders-0@${plain + 2}`, String(member)));
      assertRecords(member.records.slice(0, plain), 0, plain);
      // Only Java reads uncommitted records by default.
      assert.equal(member.records.length, plain + (kind === java ? 2 : 1), kind.name);
      await member.leave();
    }
  });

  if (isLongForm)
    test('a share group reads the committed records from the bucket', async (context) => {
      const configs = 'share.auto.offset.reset=earliest,share.isolation.level=read_committed';
      await tool('configs', `--alter --entity-type groups --entity-name queue --add-config ${configs}`);
      const driver = await ShareDriver.start(world.cluster.bootstrap);
      context.after(() => driver.close());
      const consumer = await new Queue(driver, 'queue', 'orders').consumer();
      const values = new Map<number, string | null>();
      const confirmed = new Set<number>();
      // The leader may move during the read. Records in flight then come again, but a record with a confirmed acceptance must not.
      while (values.size < committedOrders.length) {
        const records = await consumer.next();
        for (const { offset, value } of records) values.set(offset, value);
        if (!(await consumer.acceptAll())) continue;
        const repeated = records.map(({ offset }) => offset).filter((offset) => confirmed.has(offset));
        await mustHold('no confirmed record is delivered again', () => assert.deepEqual(repeated, []));
        for (const { offset } of records) confirmed.add(offset);
      }
      await consumer.close();
      assert.ok(confirmed.size > 0, 'no acceptance was confirmed');
      const inOrder = [...values].sort(([left], [right]) => left - right).map(([, value]) => value);
      assert.deepEqual(inOrder, committedOrders);
    });

  test("Kafka's tools make a topic tiered, and show its offsets", async () => {
    await createTopic('events', '--config segment.bytes=1048576');
    await write('events', 0, 3_000);
    await tool('configs', '--alter --topic events --add-config remote.storage.enable=true');
    assert.match((await tool('configs', '--describe --topic events')).join(), /remote\.storage\.enable=true/);
    await eventually(async () => assert.equal(await offsetAt('events', 'earliest-pending-upload'), 3_000));
    assert.equal(await offsetAt('events', 'earliest-local'), 0);
    assert.equal(await offsetAt('orders', 'earliest'), 0);
    assert.equal(await offsetAt('orders', 'earliest-local'), ordersEnd);
    assert.equal(await offsetAt('orders', 'latest-tiered'), ordersEnd - 1);
    assert.equal(await offsetAt('orders', String(timeOf(1_234))), 1_234);
  });

  test('a broker with an erased disk copies only the newest records, and serves all as the leader', async () => {
    const replaced = world.cluster.broker(3);
    await replaced.stop();
    await world.cluster.erase(3);
    await write('events', 3_000, 3_010);
    await replaced.start();
    await world.cluster.untilReplicated();
    const [whole, , copied] = await world.localBytes('events');
    assert.ok(whole! > 6_000_000 && copied! < 30_000, `${copied} of ${whole} bytes`);
    for (const topic of ['events', 'orders']) {
      await eventually(async () => {
        await tool('leader-election', `--election-type preferred --topic ${topic} --partition 0`);
        assert.equal(await world.leaderOf(topic), replaced);
      });
    }
    await write('events', 3_010, 3_020);
    await assertRead(client, 'events', 0, 3_020);
    assert.equal(await client.listOffset('events', 0, timeOf(2_000)), 2_000);
    assert.deepEqual(await readByKcat('read_committed'), committedOrders);
  });

  test('an outage fails no send, and readers and local retention continue after it', async (t) => {
    t.after(() => (world.proxy.state = 'working'));
    await createTopic('outage', onlyInBucket);
    await write('outage', 0, 100);
    await world.untilOnlyInBucket('outage');
    const leader = (await world.leaderOf('outage'))!;
    world.proxy.state = 'away';
    const members = [];
    for (const kind of [java, kcat])
      members.push(
        await (await fixture.client(kind)).join({ groupId: `${kind.name} 2`, topics: ['outage'] }),
      );
    await write('outage', 100, 200);
    await untilProblem('unavailable', [leader]);
    await write('outage', 200, 300);
    await assertRead(client, 'outage', 100, 300);
    await eventually(async () => {
      for (const operation of ['put', 'list'])
        assert.ok(
          await world.metric(`caudal_remote_errors_total{operation="${operation}",code="unavailable"}`),
        );
      const { pendingBytes } = await statusOf(leader);
      // Within a segment, the broker estimates the bytes.
      for (const bytes of await world.localBytes('outage'))
        assert.ok(bytes > 400_000 && Math.abs(pendingBytes / bytes - 1) < 0.5, `${pendingBytes} of ${bytes}`);
    });
    assert.ok((await world.metric('caudal_remote_oldest_pending_seconds')) > 0);
    for (const member of members) assert.deepEqual(member.places, []);

    world.proxy.state = 'working';
    await world.untilOnlyInBucket('outage');
    await untilProblem(undefined);
    for (const member of members) {
      await eventually(() => assert.equal(member.places.at(-1), 'outage-0@299', String(member)));
      assertRecords(member.records, 0, 300);
      await member.leave();
    }
  });

  test('a damaged object is an error and a metric, and readers wait before it until it is repaired', async () => {
    await createTopic('damaged', onlyInBucket);
    for (const from of [0, 100, 200]) {
      await write('damaged', from, from + 100);
      await world.untilOnlyInBucket('damaged');
    }
    const object = (await world.objects('damaged')).find(({ baseOffset }) => baseOffset === 100)!;
    await world.invertBit(object);
    const members = [];
    for (const kind of [java, kcat])
      members.push(
        await (await fixture.client(kind)).join({ groupId: `${kind.name} 3`, topics: ['damaged'] }),
      );
    for (const member of members) await eventually(() => assertRecords(member.records, 0, 100));
    const leader = (await world.leaderOf('damaged'))!;
    const wire = await WireClient.connect(leader.bootstrap);
    const answer = await wire.fetchPartition('damaged', { offset: 100, maxWaitMs: longWaitMs });
    await wire.close();
    assert.equal(answer.errorCode, errorCode.KAFKA_STORAGE_ERROR);
    assert.match((await statusOf(leader)).problem!.message, /offset 100 of damaged-0.*checksum/);
    assert.equal(await world.metric('caudal_remote_damaged_objects'), 1);
    assert.equal(await world.metric('caudal_remote_problem{reason="damaged"}'), 1);
    await assertRead(client, 'damaged', 200, 300);
    for (const member of members) assertRecords(member.records, 0, 100);

    await world.invertBit(object);
    for (const member of members) await eventually(() => assertRecords(member.records, 0, 300));
    await untilProblem(undefined);
    assert.equal(await world.metric('caudal_remote_damaged_objects'), 0);
  });
});
