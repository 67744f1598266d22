// `caudal client` shows real clients: Java, librdkafka, and a library from before Kafka 0.11. They stay listed during a flood of ids.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, before, describe, test } from 'node:test';

import { describeClients } from '../../../client/admin/clients.ts';
import type { ClientListing, TopicClient } from '../../../common/admin-api/client-description.ts';
import { writeRequestHeader } from '../../../common/protocol/frame.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { kafkaVersion } from '../../support/programs/java.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { oldClient } from '../old/drivers.ts';
import { OldFixture, skipOnKafka } from '../old/fixture.ts';

let fixture: OldFixture;
let caudal: Caudal;

const done = (...args: string[]): Promise<string> => succeeds(caudal, args);
const listed = async (...args: string[]): Promise<ClientListing> =>
  JSON.parse(await done('client', ...args, '-o', 'json')) as ClientListing;

async function runJavaClients(): Promise<void> {
  const tools = await OfficialTools.start();
  const common = ['--bootstrap-server', fixture.bootstrap, '--topic', 'orders', '--command-property'];
  try {
    const written = await tools.run('console-producer', [...common, 'client.id=shop'], 'a\nb\nc\n');
    assert.equal(written.exit, 0, written.stderr);
    const reading = ['client.id=billing-1', '--group', 'billing', '--from-beginning', '--max-messages', '3'];
    const read = await tools.run('console-consumer', [...common, ...reading]);
    assert.equal(read.exit, 0, read.stderr);
  } finally {
    await tools.close();
  }
}

/** Sends one request for each id on one connection, and waits for all responses. Metadata for no topic costs a broker little. */
async function flood(ids: readonly string[]): Promise<void> {
  const writer = new Writer();
  for (const [correlationId, clientId] of ids.entries()) {
    const endFrame = writer.beginFrame();
    writeRequestHeader(writer, { apiKey: metadataApi.key, apiVersion: 4, correlationId, clientId }, false);
    metadataApi.writeRequest(writer, metadataRequest({ topics: [] }), 4);
    endFrame();
  }
  const { hostname, port } = new URL(`kafka://${fixture.bootstrap}`);
  const socket = connect(Number(port), hostname);
  await once(socket, 'connect');
  socket.write(writer.toBytes());
  let responses = 0;
  let unread = Buffer.alloc(0);
  for await (const bytes of socket as AsyncIterable<Buffer>) {
    unread = Buffer.concat([unread, bytes]);
    while (unread.length >= 4 && unread.length >= 4 + unread.readInt32BE(0)) {
      unread = unread.subarray(4 + unread.readInt32BE(0));
      responses++;
    }
    if (responses === ids.length) return;
  }
  assert.fail('the broker has closed the connection');
}

describe('the list of clients', { skip: skipOnKafka }, () => {
  before(async () => {
    fixture = await OldFixture.start();
    caudal = caudalFor(fixture.bootstrap);
    await fixture.createTopic('orders');
    await fixture.createTopic('clicks');
    await runJavaClients();
    await fixture.writeWithKcat(
      'clicks',
      ['k:1', 'k:2'],
      ['-X', 'client.id=tracker', '-X', 'transactional.id=t-1'],
    );
    await fixture.runDriver(oldClient('kafka-node'), 'produce', { topic: 'orders', count: 5 });
  });
  after(() => fixture?.remove());

  test('has the software, topics, groups and transactional ids of Java and librdkafka', async () => {
    const { clients } = await listed('list');
    const java = {
      software: [`apache-kafka-java ${kafkaVersion}`],
      addresses: ['127.0.0.1'],
      isOutdated: false,
    };
    assert.partialDeepStrictEqual(clients, [
      { clientId: 'billing-1', ...java, groups: ['billing'], reads: [{ topic: 'orders', records: 3 }] },
      { clientId: 'shop', ...java, writes: [{ topic: 'orders', records: 3 }] },
      {
        clientId: 'tracker',
        transactionalIds: ['t-1'],
        writes: [{ topic: 'clicks', records: 2 }],
        isOutdated: false,
      },
    ]);
    assert.match(
      await done('client', 'list'),
      /\ntracker +ANONYMOUS +127\.0\.0\.1 +librdkafka \S+ +clicks +- /,
    );
    assert.match(
      await done('client', 'describe', 'billing-1'),
      /\nGroups: +billing\n[^]*\nREADS .*\norders /,
    );
  });

  test('says which client is outdated, and why', async () => {
    assert.match(
      await done('client', 'list', '--outdated'),
      /^CLIENT-ID.*\nkafka-node .* orders .* Produce v2\n$/,
    );
    assert.match(
      await done('client', 'describe', 'kafka-node'),
      /Outdated: +It sends Produce v2 \(Kafka 4 needs v3\)/,
    );
  });

  test('says who writes to a topic', async () => {
    const [orders] = JSON.parse(await done('topic', 'describe', 'orders', '-o', 'json')) as [
      { producers: TopicClient[] },
    ];
    const records = Object.fromEntries(orders.producers.map((one) => [one.clientId, one.records]));
    assert.deepEqual(records, { shop: 3, 'kafka-node': 5 });
    assert.match(await done('topic', 'describe', 'clicks', '--producers'), /\nPRODUCER .*\ntracker .*\n$/);
    assert.doesNotMatch(await done('topic', 'describe', 'clicks'), /PRODUCER/);
    assert.match(await done('client', 'list', '--topic', 'clicks', '-o', 'name'), /^(rdkafka\n)?tracker\n$/);
  });

  test('an unknown topic or client is an error, and an unknown user has no clients', async () => {
    await failsWith(caudal, { code: 1, message: /ordres/ }, ['client', 'list', '--topic', 'ordres']);
    await failsWith(caudal, { code: 1, message: /no broker has seen the client shopp/ }, [
      'client',
      'describe',
      'shopp',
    ]);
    assert.deepEqual((await listed('list', '--user', 'nobody')).clients, []);
  });

  test('100,000 random ids and long ids do not replace a connected client, and the command says how many are left out', async () => {
    const producer = foreignClient(fixture.bootstrap).producer();
    await producer.connect();
    try {
      await fixture.createTopic('steady');
      await producer.send({ topic: 'steady', messages: [{ value: 'a' }] });
      const before = (await describeClients(fixture.admin)).clients.length;
      await flood(Array.from({ length: 50_000 }, () => randomUUID()));
      await Promise.all(
        Array.from({ length: 100 }, () => flood(Array.from({ length: 500 }, () => randomUUID()))),
      );
      await flood(Array.from({ length: 500 }, () => randomUUID().padEnd(30_000, 'x')));
      const { clients, leftOut } = await describeClients(fixture.admin);
      assert.deepEqual([clients.length, leftOut], [5_000, before + 100_500 - 5_000]);
      assert.equal(Math.max(...clients.map(({ clientId }) => clientId.length)), 249);
      assert.equal(clients.filter(({ writes }) => writes[0]?.topic === 'steady').length, 1);
      assert.match((await caudal(['client', 'list', '--outdated'])).stderr, /have left out 95,5\d\d;/);
    } finally {
      await producer.disconnect();
    }
  });
});
