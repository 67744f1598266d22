/** The class `Conn` of kafka-go puts the time of the last record into the header of a batch, also if another record is newer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCaudal } from '../../support/caudal.ts';
import { goDriver } from '../../support/programs/go.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { WireClient } from '../../support/wire/client.ts';
import { DriverClient } from '../conformance/driver-client.ts';

const topic = 'times';
const skip = await skipWithout('go');

test('a lookup by time finds the newest record within a compressed batch', { skip }, async (context) => {
  const broker = await startCaudal();
  context.after(() => broker.remove());
  const reader = await WireClient.connect(broker.bootstrap);
  context.after(() => reader.close());
  await reader.createTopic(topic);
  const writer = new DriverClient('kafka-go', await goDriver('kafka-go'), [broker.bootstrap]);
  context.after(() => writer.kill());

  const now = Date.now();
  const write = (...times: number[]): Promise<readonly number[]> => {
    const records = times.map((time) => ({ key: null, value: Buffer.from('v'), timestamp: now + time }));
    return writer.produce({ topic, codec: 'lz4', records });
  };
  // The broker checks the first batches of each connection anyway.
  for (let count = 0; count < 20; count++) await write(0, 1);
  const [, newest] = await write(2, 9, 3);
  await write(10);
  assert.equal(await reader.offsetFor(topic, now + 9), newest);
});
