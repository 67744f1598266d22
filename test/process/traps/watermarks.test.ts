/**
 * The high watermark while producers write. It never decreases for any client, and all acknowledged and fetched records are below
 * it.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { type WireClient } from '../../support/wire/client.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { brokerOfFile, onKafka } from '../../support/brokers/peer-fixture.ts';
import { inCi } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';

const broker = brokerOfFile();
const partitions = 4;
const asks = onKafka ? 2_000 : inCi(2_000, 10_000);
const batch = batchOfBytes(20_000);

/** Appends until stopped. `ends` has the offset after the last acknowledged record. */
async function produce(
  client: WireClient,
  place: { topic: string; partition: number },
  state: State,
): Promise<void> {
  while (!state.stopped) {
    const offset = await client.append(place.topic, batch, place.partition);
    state.ends[place.partition] = offset + 1;
  }
}

/** Reads new records. `read` has the offset after the last fetched record. */
async function consume(
  client: WireClient,
  place: { topic: string; partition: number },
  state: State,
): Promise<void> {
  while (!state.stopped) {
    const answer = await client.fetchPartition(place.topic, {
      partition: place.partition,
      offset: state.read[place.partition]!,
      maxWaitMs: 100,
    });
    const last = batchesOf(answer).at(-1);
    if (last !== undefined)
      state.read[place.partition] = last.header.baseOffset + last.header.lastOffsetDelta + 1;
    assert.ok(state.read[place.partition]! <= answer.highWatermark, 'a record above the high watermark');
  }
}

interface State {
  stopped: boolean;
  readonly ends: number[];
  readonly read: number[];
}

test('the high watermark never decreases, and covers all acknowledged and fetched records', async () => {
  const topic = await broker().topic({ partitions, configs: { 'retention.bytes': '20000000' } });
  const zeros = (): number[] => Array.from({ length: partitions }, () => 0);
  const state: State = { stopped: false, ends: zeros(), read: zeros() };
  const clients = await Promise.all(Array.from({ length: 2 * partitions }, () => broker().connect()));
  const loads = Array.from({ length: partitions }, (_, partition) => [
    produce(clients[partition]!, { topic, partition }, state),
    consume(clients[partitions + partition]!, { topic, partition }, state),
  ]).flat();
  const seen = zeros();
  try {
    let deadline = Infinity;
    for (let ask = 0; ask < asks || seen.some((high) => high <= 10); ask++) {
      if (ask === asks) deadline = performance.now() + patienceMs;
      assert.ok(performance.now() < deadline, `the high watermarks are only ${seen}`);
      const partition = ask % partitions;
      // The response must cover everything that was known before the request.
      const known = Math.max(state.ends[partition]!, state.read[partition]!);
      const high = await broker().client.highWatermark(topic, partition);
      assert.ok(high >= known, `${high} is below ${known}`);
      assert.ok(high >= seen[partition]!, `${high} after ${seen[partition]}`);
      seen[partition] = high;
    }
  } finally {
    state.stopped = true;
    await Promise.all(loads);
    await Promise.all(clients.map((client) => client.close()));
  }
});
