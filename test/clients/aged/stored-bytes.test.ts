/** The costs of a real broker do not follow its stored bytes: it runs on 15 GB and on 118 GB, in equally many segments. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ageBrokers } from '../../support/aged/age.ts';
import { type ProcessUse, useOf } from '../../support/aged/process-use.ts';
import { type AgedShape, streamName, tableName } from '../../support/aged/shape.ts';
import {
  checkpointsOf,
  expireOldest,
  lookUpTimes,
  readHistory,
  writeEverywhere,
} from '../../support/aged/uses.ts';
import { startCaudal } from '../../support/caudal.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const skip = process.platform === 'linux' ? await skipWithout('kcat') : 'it reads /proc';
const stream = streamName(0);
/** The indexes of the large broker have 120 MiB more, and its active ones 11 MiB. A search reads a few more of their pages. */
const growthMax = { readBytes: 6 << 20, peakMiB: 32, descriptors: 20 } as const;
/** Two small segments. Two brokers that both scan all the time would read equally much. */
const readBytesMax = 256 << 20;

/** Returns the use after each step, with the bytes of that step alone. */
async function usesAt(segmentBatches: number): Promise<Map<string, ProcessUse>> {
  const shape: AgedShape = {
    streams: 1,
    tables: 1,
    partitions: 20,
    segments: 6,
    segmentBatches,
    readableBatches: 16,
  };
  const broker = await startCaudal({
    settings: { 'log.retention.check.interval.ms': '500', 'log.flush.offset.checkpoint.interval.ms': '1000' },
  });
  const target = { bootstrap: broker.bootstrap, shape };
  const uses = new Map<string, ProcessUse>();
  const readBefore = new Map<number, number>();
  const endOf = (step: string): void => {
    const use = useOf(broker.pid!);
    uses.set(step, { ...use, readBytes: use.readBytes - (readBefore.get(broker.pid!) ?? 0) });
    readBefore.set(broker.pid!, use.readBytes);
  };
  try {
    await ageBrokers([broker], shape);
    await broker.start();
    await expireOldest(target, [stream]);
    await until('the first checkpoint', async () => (await checkpointsOf(broker.admin)) > 0, {
      pauseMs: 200,
    });
    endOf('start and retention');
    await lookUpTimes(target, stream);
    endOf('lookups');
    await readHistory(target);
    await writeEverywhere(target, [stream, tableName(0)]);
    endOf('reads and writes');
    await broker.kill();
    await broker.start();
    await readHistory(target);
    await lookUpTimes(target, stream);
    endOf('start, reads and lookups after a kill');
    return uses;
  } finally {
    await broker.remove();
  }
}

test('with eight times the bytes, a broker reads no more, and needs no more memory or descriptors', {
  skip,
}, async (t) => {
  const small = await usesAt(8_192);
  const large = await usesAt(65_536);
  const grown: string[] = [];
  for (const [step, before] of small)
    for (const cost of ['readBytes', 'peakMiB', 'descriptors'] as const) {
      const after = large.get(step)![cost];
      const line = `${step}: ${cost} ${before[cost]} and ${after}`;
      t.diagnostic(line);
      if (!(after - before[cost] <= growthMax[cost])) grown.push(line);
      else if (cost === 'readBytes' && after > readBytesMax) grown.push(line);
    }
  assert.deepEqual(grown, []);
});
