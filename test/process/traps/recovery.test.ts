/**
 * Crashes during the recovery from a crash. Each later start recovers all acknowledged records, and the broker accepts clients only
 * after the recovery.
 */
import assert from 'node:assert/strict';
import net from 'node:net';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { inCi } from '../../support/length.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { brokerOfFile, onKafka, type BrokerFixture } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile();
const partitions = 8;
const recordBytes = 90_000;
const rounds = onKafka ? 2 : inCi(2, 6);
const perRound = onKafka ? 10 : 40;

const valueOf = (partition: number, offset: number): Uint8Array => {
  const value = new Uint8Array(recordBytes).fill((partition * 31 + offset) & 0xff);
  new DataView(value.buffer).setUint32(0, offset);
  return value;
};

/** Starts the broker and kills it during the start. */
async function interruptedStart({ peer }: BrokerFixture, afterMs: number): Promise<void> {
  const starting = peer.start().catch(() => undefined);
  await sleep(afterMs);
  await peer.kill();
  await starting;
}

test('loses no acknowledged record when recovery is interrupted repeatedly', async () => {
  const topic = await broker().topic({ partitions });
  const ends = Array.from({ length: partitions }, () => 0);
  for (let round = 0; round < rounds; round++) {
    for (let count = 0; count < perRound; count++)
      for (let partition = 0; partition < partitions; partition++) {
        const value = valueOf(partition, ends[partition]!);
        const offset = await broker().client.append(topic, batchOf([record(value)]), partition);
        assert.equal(offset, ends[partition]);
        ends[partition] = offset + 1;
      }
    await broker().client.close();
    await broker().peer.kill();
    // The kills are spread over the whole start, until shortly before the port opens.
    for (const afterMs of onKafka ? [800, 2_500] : [40, 120, 180, 240, 300])
      await interruptedStart(broker(), afterMs);
    await broker().peer.start();
    broker().client = await broker().connect();
    for (let partition = 0; partition < partitions; partition++)
      assert.equal(await broker().client.highWatermark(topic, partition), ends[partition], `round ${round}`);
  }
  for (let partition = 0; partition < partitions; partition++) {
    const read = await broker().client.readAll(topic, 0, partition);
    assert.equal(read.length, ends[partition]);
    for (const [index, { offset, value }] of read.entries()) {
      assert.equal(offset, index);
      assert.ok(
        Buffer.from(value!).equals(valueOf(partition, index)),
        `record ${index} of partition ${partition}`,
      );
    }
  }
});

test('the port opens only after the recovery', {
  skip: onKafka && 'a guarantee of Caudal only',
}, async () => {
  const topic = await broker().topic();
  for (let count = 0; count < 50; count++)
    await broker().client.append(topic, batchOf([record(valueOf(0, count))]));
  const [host, port] = broker().peer.bootstrap.split(':');
  await broker().client.close();
  await broker().peer.kill();
  let served = false;
  const starting = broker()
    .peer.start()
    .then(() => {
      served = true;
    });
  let refused = 0;
  while (!served) {
    const open = await new Promise<boolean>((resolve) => {
      const socket = net.connect({ host: host!, port: Number(port) });
      socket.on('connect', () => {
        socket.destroy();
        resolve(true);
      });
      socket.on('error', () => resolve(false));
    });
    if (open) break;
    refused++;
    await sleep(10);
  }
  // The port is open: each new client must see all records, even if the process has not printed its ready line yet.
  const client = await broker().connect();
  assert.equal(await client.highWatermark(topic), 50);
  await client.close();
  assert.ok(refused > 0, 'the port must be closed at first');
  await starting;
  broker().client = await broker().connect();
});
