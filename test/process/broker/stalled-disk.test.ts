// A real device becomes slow, stalls, and loses power, while clients write.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { atOnceMs, patienceMs } from '../../support/patience.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { StallingDevice } from './stalling-device.ts';

const topics = ['orders', 'payments', 'returns'];
/** Enough small writes for the broker to begin waiting for them on its event loop (broker/os/quick-writes.ts). */
const quickWrites = 200;

/** Writes the numbers from 0 on, one at a time, until the broker ends. */
class Counter {
  acknowledged = 0;

  async write(client: WireClient, topic: string): Promise<void> {
    for (; ; this.acknowledged++) await client.append(topic, batchOf([record(`${this.acknowledged}`)]));
  }
}

test('during a stall of its device, a broker serves reads and acknowledges only what a power cut would keep', {
  timeout: 3 * patienceMs,
}, async (context) => {
  const device = await StallingDevice.create();
  if (device === undefined) return context.skip('a loop device needs Linux and root');
  const brokers: CaudalPeer[] = [];
  const clients: WireClient[] = [];
  context.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    for (const broker of brokers) await broker.remove();
    await device.remove();
  });
  const start = async (folder: string): Promise<WireClient> => {
    brokers.push(await startCaudal({ dataFolder: join(folder, 'data') }));
    return connect();
  };
  const connect = async (): Promise<WireClient> => {
    clients.push(await WireClient.connect(brokers.at(-1)!.bootstrap));
    return clients.at(-1)!;
  };
  const reader = await start(device.folder);
  const counters = new Map(topics.map((topic) => [topic, new Counter()]));
  const writers: Promise<void>[] = [];
  for (const [topic, counter] of counters) {
    await reader.createTopic(topic);
    writers.push(counter.write(await connect(), topic));
  }
  const writing = Promise.all(writers);
  writing.catch(() => undefined);
  const progress = async (count: number): Promise<void> => {
    const before = Array.from(counters.values(), ({ acknowledged }) => acknowledged);
    while (counters.values().some(({ acknowledged }, at) => acknowledged < before[at]! + count))
      await Promise.race([writing, sleep(5)]);
  };

  await progress(quickWrites);
  for (let stalls = 0; stalls < 20; stalls++) await device.stalled(() => sleep(30));
  await progress(quickWrites);
  const latecomer = await connect();
  await latecomer.createTopic('late');
  const appendLate = () => latecomer.append('late', batchOf([record('late')]));
  await appendLate();
  const delayed: Promise<unknown>[] = [];
  const { folder, acknowledged } = await device.stalled(async () => {
    await sleep(100);
    // While the journal waits, the file system blocks writes into the page cache too.
    delayed.push(device.commitJournal());
    await sleep(200);
    delayed.push(appendLate());
    await sleep(200);
    const end = await Promise.race([reader.offsetFor('orders', -1), sleep(atOnceMs, -1, { ref: false })]);
    assert.ok(end >= 2 * quickWrites, 'the broker answers during the stall');
    return {
      folder: await device.afterPowerCut(),
      acknowledged: Array.from(counters.values(), (counter) => counter.acknowledged),
    };
  });
  await Promise.all(delayed);
  await progress(10);
  await brokers[0]!.kill();

  const restarted = await start(folder);
  for (const [at, topic] of topics.entries()) {
    const values = (await restarted.readAll(topic)).map(({ value }) =>
      Number(Buffer.from(value!).toString()),
    );
    assert.ok(
      values.length >= acknowledged[at]!,
      `${topic} has ${values.length} of ${acknowledged[at]} records`,
    );
    assert.deepEqual(values, [...values.keys()]);
  }
});
