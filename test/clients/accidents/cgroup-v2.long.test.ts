// Overload under cgroup v2, where the queues of sockets count for the limit. The broker runs in a guest, and the producers on this
// machine. The tests judge kills and bytes, and no time.

import assert from 'node:assert/strict';
import { after, describe, before, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { Guest, guestPatienceMs, skipWithoutGuest } from '../../support/guest/guest.ts';
import { brokerGroup, GuestBroker } from '../../support/guest/guest-broker.ts';
import { administratorPath } from '../../support/kubernetes/daemon.ts';
import { mustRun } from '../../support/process.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { ConnectionClosed, readAnswer, WireConnection } from '../../support/wire/connection.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { produceOf } from '../../support/wire/requests.ts';

const mib = 2 ** 20;
const limitMiB = 512;
const requestBytes = 1_000_000;
const inFlight = 5;
const version = 9;

interface Load {
  readonly producers: number;
  /** Each request has one batch for each of them. */
  readonly partitions: number;
  /** The load ends after so many acknowledged requests. */
  readonly requests: number;
}

/** Calls `sample` again and again while the producers send at full speed. Returns the number of connections that the broker has closed. */
async function overload(
  { bootstrap }: GuestBroker,
  load: Load,
  sample: () => Promise<void>,
): Promise<number> {
  const topic = `load-${load.producers}`;
  const admin = await WireClient.connect(bootstrap);
  await admin.createTopic(topic, { partitions: load.partitions });
  await admin.close();
  const records = batchOfBytes(Math.floor(requestBytes / load.partitions));
  const batches = Array.from({ length: load.partitions }, (_, index) => ({ index, records }));
  const body = requestBody(produceApi, version, produceOf(topic, batches, { timeoutMs: guestPatienceMs }));
  const request = requestFrame(produceApi, version, body, { correlationId: 0 });
  const connections = await Promise.all(
    Array.from({ length: load.producers }, () => WireConnection.connect(bootstrap)),
  );
  let acknowledged = 0;
  let failure: unknown;
  const produce = async (connection: WireConnection): Promise<void> => {
    for (;;) {
      connection.send(request);
      const frame = await connection.nextFrame(guestPatienceMs);
      const { responses } = readAnswer(produceApi, version, { frame, correlationId: 0 });
      for (const { errorCode } of responses[0]!.partitionResponses) assert.equal(errorCode, 0);
      acknowledged++;
    }
  };
  for (const connection of connections)
    for (let count = 0; count < inFlight; count++)
      produce(connection).catch(
        (error: unknown) => (failure ??= error instanceof ConnectionClosed ? undefined : error),
      );
  const closed = (): number => connections.filter(({ isClosed }) => isClosed).length;
  try {
    do {
      await sleep(500);
      await sample();
      assert.ifError(failure);
    } while (acknowledged < load.requests && closed() < load.producers);
    return closed();
  } finally {
    for (const connection of connections) connection.destroy();
  }
}

describe('a broker under cgroup v2', { skip: await skipWithoutGuest() }, () => {
  let guest: Guest;
  before(async () => {
    guest = await Guest.boot({ memoryMiB: 3 * limitMiB, volumeBytesPerSecond: 40_000_000 });
  });
  after(() => guest?.remove());

  async function startBroker(context: TestContext, limitedGroup = brokerGroup): Promise<GuestBroker> {
    const broker = await GuestBroker.start(guest, limitMiB, limitedGroup);
    context.after(() => broker.remove());
    return broker;
  }

  for (const [title, load] of [
    ['120 producers with five requests of 1 MB each', { producers: 120, partitions: 1, requests: 240 }],
    ['wide requests at full speed', { producers: 16, partitions: 64, requests: 160 }],
  ] as const)
    test(`${title} cause no kill, and leave room below the limit`, async (context) => {
      const broker = await startBroker(context);
      const most = { sock: 0, anon: 0, unreclaimable: 0, peak: 0 };
      const closed = await overload(broker, load, async () => {
        const { sock, anon, kernel, peak } = await broker.memory();
        const now = { sock, anon, unreclaimable: sock + anon + kernel, peak };
        for (const key of ['sock', 'anon', 'unreclaimable', 'peak'] as const)
          most[key] = Math.max(most[key], Math.ceil(now[key] / mib));
      });
      const kills = (await broker.memory()).oom_kill;
      // The peak includes the page cache, which fills each limit.
      context.diagnostic(`most MiB: ${JSON.stringify(most)}; kills: ${kills}; closed connections: ${closed}`);
      assert.equal(kills, 0);
      assert.ok(most.sock > 1 && most.sock <= limitMiB / 12, `${most.sock} MiB in sockets`);
      assert.ok(most.unreclaimable <= 400, `${most.unreclaimable} MiB`);
      // A broker that is short of memory closes a sender that stalls, as one may behind an emulated network.
      assert.ok(closed < load.producers, await broker.log());
    });

  test('a far producer that is alone gets a larger window than net.core.rmem_max allows', async (context) => {
    const broker = await startBroker(context);
    await guest.run('tc qdisc add dev eth0 root netem delay 100ms');
    context.after(() => guest.run('tc qdisc del dev eth0 root'));
    let windowBytes = 0;
    await overload(broker, { producers: 1, partitions: 1, requests: 30 }, async () => {
      const { stdout } = await mustRun('ss', ['-tin', 'dst', broker.bootstrap], {
        env: { PATH: administratorPath },
      });
      for (const [, bytes] of stdout.toString().matchAll(/snd_wnd:(\d+)/g))
        windowBytes = Math.max(windowBytes, Number(bytes));
    });
    context.diagnostic(`largest window: ${windowBytes} bytes`);
    // SO_RCVBUF gives at most twice this value.
    assert.ok(windowBytes > 2 * Number(await guest.run('cat /proc/sys/net/core/rmem_max')));
  });
});
