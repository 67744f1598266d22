// Overload under cgroup v2, where the queues of sockets count for the limit. The broker runs in a guest, and the producers on this
// machine. The tests judge kills and bytes, and no time.

import assert from 'node:assert/strict';
import { after, describe, before, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { Guest, guestPatienceMs, skipWithoutGuest } from '../../support/guest/guest.ts';
import { brokerGroup, GuestBroker, podGroup } from '../../support/guest/guest-broker.ts';
import { administratorPath } from '../../support/kubernetes/daemon.ts';
import { mustRun } from '../../support/process.ts';
import { untilPasses } from '../../support/until.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { readAnswer, WireConnection } from '../../support/wire/connection.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { produceOf } from '../../support/wire/requests.ts';

const mib = 2 ** 20;
const limitMiB = 512;
const requestBytes = 1_000_000;
const inFlight = 5;
const version = 9;
/** Less than an emulated broker writes: each record goes into the write-ahead log, and into its segment. */
const laggingBytesPerSecond = 1_500_000;

interface Load {
  readonly producers: number;
  /** Each request has one batch for each of them. */
  readonly partitions: number;
  /** The load ends after so many responses. */
  readonly requests: number;
  /** The broker then only reads and refuses the requests, which is fast also in an emulation. */
  readonly isTopicMissing?: boolean;
}

/** Calls `sample` again and again while the producers send at full speed. Fails if the broker closes a connection. */
async function overload(broker: GuestBroker, load: Load, sample: () => Promise<void>): Promise<void> {
  const { bootstrap } = broker;
  const topic = `load-${load.producers}`;
  const admin = await WireClient.connect(bootstrap);
  if (load.isTopicMissing !== true) await admin.createTopic(topic, { partitions: load.partitions });
  await admin.close();
  const records = batchOfBytes(Math.floor(requestBytes / load.partitions));
  const batches = Array.from({ length: load.partitions }, (_, index) => ({ index, records }));
  const body = requestBody(produceApi, version, produceOf(topic, batches, { timeoutMs: guestPatienceMs }));
  const request = requestFrame(produceApi, version, body, { correlationId: 0 });
  const connections = await Promise.all(
    Array.from({ length: load.producers }, () => WireConnection.connect(bootstrap)),
  );
  const expected = load.isTopicMissing === true ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.NONE;
  let answered = 0;
  let failure: unknown;
  const produce = async (connection: WireConnection): Promise<void> => {
    for (;;) {
      connection.send(request);
      const frame = await connection.nextFrame(guestPatienceMs);
      const { responses } = readAnswer(produceApi, version, { frame, correlationId: 0 });
      for (const partition of responses[0]!.partitionResponses) assert.equal(partition.errorCode, expected);
      answered++;
    }
  };
  for (const connection of connections)
    for (let count = 0; count < inFlight; count++)
      produce(connection).catch((error: unknown) => (failure ??= error));
  try {
    do {
      await sleep(1_000);
      await sample();
      if (failure !== undefined) throw new Error(await broker.log(), { cause: failure });
    } while (answered < load.requests);
  } finally {
    for (const connection of connections) connection.destroy();
  }
}

describe('a broker under cgroup v2', { skip: await skipWithoutGuest() }, () => {
  let guest: Guest;
  let broker: GuestBroker;
  before(async () => {
    guest = await Guest.boot({ memoryMiB: 3 * limitMiB, volumeBytesPerSecond: 40_000_000 });
    broker = await GuestBroker.start(guest, limitMiB);
  });
  after(() => guest?.remove());

  async function assertSurvives(context: TestContext, load: Load): Promise<void> {
    await broker.fillPageCache();
    const droppedBefore = await broker.droppedPackets();
    const most = { sock: 0, anon: 0, dirty: 0, unreclaimable: 0 };
    try {
      await overload(broker, load, async () => {
        const { sock, anon, kernel, file_dirty, file_writeback, oom_kill } = await broker.memory();
        const now = { sock, anon, dirty: file_dirty + file_writeback, unreclaimable: sock + anon + kernel };
        for (const key of ['sock', 'anon', 'dirty', 'unreclaimable'] as const)
          most[key] = Math.max(most[key], Math.ceil(now[key] / mib));
        assert.equal(oom_kill, 0, 'the kernel has killed the broker');
      });
    } finally {
      const dropped = (await broker.droppedPackets()) - droppedBefore;
      context.diagnostic(`most MiB: ${JSON.stringify(most)}; dropped packets: ${dropped}`);
    }
    assert.ok(most.sock > 1 && most.sock <= limitMiB / 12, `${most.sock} MiB in sockets`);
    assert.ok(most.unreclaimable <= 400, `${most.unreclaimable} MiB`);
  }

  test('a far producer that is alone gets a window far above net.core.rmem_max', async (context) => {
    await guest.run('tc qdisc add dev eth0 root netem delay 100ms');
    context.after(() => guest.run('tc qdisc del dev eth0 root'));
    let windowBytes = 0;
    await overload(broker, { producers: 1, partitions: 1, requests: 60, isTopicMissing: true }, async () => {
      const { stdout } = await mustRun('ss', ['-tin', 'dst', broker.bootstrap], {
        env: { PATH: administratorPath },
      });
      for (const [, bytes] of stdout.toString().matchAll(/snd_wnd:(\d+)/g))
        windowBytes = Math.max(windowBytes, Number(bytes));
    });
    context.diagnostic(`largest window: ${windowBytes} bytes`);
    assert.ok(windowBytes > 2 * mib);
  });

  test('the budgets follow a limit that changes, also that of a parent group', async () => {
    const socketsBudget = (): Promise<number> => broker.metric('caudal_budget_limit{budget="sockets"}');
    const firstBytes = await socketsBudget();
    const setLimits = (own: string, parent: string): Promise<string> =>
      guest.run(`echo ${parent} > ${podGroup}/memory.max; echo ${own} > ${brokerGroup}/memory.max`);
    const untilTimes = (factor: number): Promise<void> =>
      untilPasses(async () => assert.equal(Math.round((await socketsBudget()) / firstBytes), factor), {
        pauseMs: 1_000,
      });
    await setLimits('max', `${2 * limitMiB}M`);
    await untilTimes(2);
    await setLimits('max', `${limitMiB}M`);
    await untilTimes(1);
    await setLimits(`${limitMiB}M`, 'max');
  });

  test('120 producers with five requests of 1 MB each cause no kill, and none is closed', (context) =>
    assertSurvives(context, { producers: 120, partitions: 1, requests: 240 }));

  test('wide requests at full speed cause no kill on a volume that lags', async (context) => {
    await guest.run(`echo "$(cat /sys/block/vda/dev) wbps=${laggingBytesPerSecond}" > ${podGroup}/io.max`);
    await assertSurvives(context, { producers: 16, partitions: 64, requests: 80 });
    context.diagnostic(await guest.run(`cat ${podGroup}/io.pressure`));
  });
});
