/** A broker with a real memory limit of 512 MiB, and compressed batches that are over a hundred times as large when decompressed. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CompressionCodec, compressionCodec } from '../../../common/port/compression.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { MemoryLimit, skipWithoutMemoryLimit } from '../../support/aged/memory-limit.ts';
import { useOf } from '../../support/aged/process-use.ts';
import { assertError, eventually } from '../../support/brokers/peer-fixture.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { packedBatchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { batchesOf } from '../../support/wire/responses.ts';

const memoryMiB = 512;
const producers = 50;
const { gzip, snappy, lz4, zstd } = compressionCodec;
const row = Buffer.from(`{"schema":[${'{"type":"string","optional":true},'.repeat(120)}]}`);
/** Just under 128 MiB. */
const rowsOfBatch = 32_500;
const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0.01' };
/** The records are old, so the broker checks them in each topic. */
const topics = {
  compacted,
  backfilled: { 'retention.ms': '-1' },
  recompressed: { 'compression.type': 'zstd', 'retention.ms': '-1' },
};

async function limitedBroker(
  context: TestContext,
  limitMiB = memoryMiB,
): Promise<{ broker: CaudalPeer; client: WireClient }> {
  const started = new AsyncDisposableStack();
  context.after(() => started.disposeAsync());
  const memory = started.use(new MemoryLimit(limitMiB << 20));
  const settings = { 'log.cleaner.backoff.ms': '100', 'message.max.bytes': '10000000' };
  const broker = await startCaudal({ settings, host: { address: '127.0.0.1', within: memory.within } });
  started.defer(() => broker.remove());
  return { broker, client: started.adopt(await WireClient.connect(broker.bootstrap), (one) => one.close()) };
}

/** Batches with another `firstKey` replace some records of each other, so compaction must rewrite them. */
const largeBatch = (codec: CompressionCodec, firstKey: number): Promise<Uint8Array> =>
  packedBatchOf(
    Array.from({ length: rowsOfBatch }, (_, at) =>
      record(row, { key: Buffer.from(`${firstKey + at}`), timestamp: 1_000 + at }),
    ),
    codec,
  );

test('fifty producers of 128 MiB each end no broker, and small producers go first', {
  skip: skipWithoutMemoryLimit,
}, async (context) => {
  const { broker, client } = await limitedBroker(context);
  for (const [name, configs] of Object.entries(topics)) await client.createTopic(name, { configs });
  const names = Object.keys(topics);
  const batches = [
    await largeBatch(gzip, 0),
    await largeBatch(lz4, 30_000),
    await largeBatch(zstd, 60_000),
    await largeBatch(snappy, 90_000),
  ];
  const messages = Array.from({ length: rowsOfBatch - 500 }, (_, offset) => ({
    magic: 0,
    offset,
    value: row,
  }));
  const wrapper = gzipWrapper({ magic: 0 }, messageSet(...messages));
  const small = await packedBatchOf([record('small', { key: Buffer.from('small'), timestamp: 1_000 })], gzip);
  const senders = await Promise.all(
    Array.from({ length: producers }, () => WireClient.connect(broker.bootstrap)),
  );
  context.after(() => Promise.all(senders.map((sender) => sender.close())));

  let accepted = 0;
  let isRunning = true;
  const send = async (sender: WireClient, at: number): Promise<void> => {
    const answer = await (at % 12 === 11
      ? sender.produce('backfilled', wrapper, { version: 2 })
      : sender.produce(names[at % names.length]!, batches[at % batches.length]!));
    assertError(answer.errorCode, errorCode.NONE, answer.errorMessage ?? '');
    accepted++;
  };
  const flood = Promise.all(senders.map(send)).finally(() => (isRunning = false));
  const smallWrites = async (): Promise<{ count: number; passedMax: number; waitMsMax: number }> => {
    const seen = { count: 0, passedMax: 0, waitMsMax: 0 };
    for (const isDone = (): boolean => !isRunning; !isDone(); await sleep(50)) {
      const before = accepted;
      const began = performance.now();
      await client.append(names[seen.count++ % names.length]!, small);
      seen.passedMax = Math.max(seen.passedMax, accepted - before);
      seen.waitMsMax = Math.max(seen.waitMsMax, Math.round(performance.now() - began));
    }
    return seen;
  };
  const [, seen] = await Promise.all([flood, smallWrites()]);
  assert.ok(seen.passedMax < producers / 5, `a small write waited for ${seen.passedMax} large ones`);

  const isRewritten = async (): Promise<boolean> => {
    await client.append('compacted', small);
    const stored = batchesOf(await client.fetchPartition('compacted', { offset: 0 }));
    return stored.some(({ header }) => header.recordsCount > 1 && header.recordsCount < rowsOfBatch);
  };
  await eventually(isRewritten, (is) => is);
  const { peakMiB } = useOf(broker.pid!);
  context.diagnostic(`a peak of ${peakMiB} MiB; small writes: ${JSON.stringify(seen)}`);
  assert.ok(peakMiB < memoryMiB);
});

for (const limitMiB of [256, memoryMiB])
  test(`a broker with ${limitMiB} MiB survives batches above its limit, also in an old format`, {
    skip: skipWithoutMemoryLimit,
  }, async (context) => {
    const { broker, client } = await limitedBroker(context, limitMiB);
    await client.createTopic('compacted', { configs: compacted });
    const batch = await largeBatch(zstd, 0);
    const bomb = gzipWrapper({ magic: 0 }, new Uint8Array(200 << 20));
    const expected = limitMiB < memoryMiB ? errorCode.MESSAGE_TOO_LARGE : errorCode.NONE;
    const send = async (): Promise<void> => {
      const sender = await WireClient.connect(broker.bootstrap);
      context.after(() => sender.close());
      assertError(
        (await sender.produce('compacted', bomb, { version: 2 })).errorCode,
        errorCode.INVALID_RECORD,
      );
      assertError((await sender.produce('compacted', batch)).errorCode, expected);
    };
    await Promise.all(Array.from({ length: 40 }, send));
    const { peakMiB } = useOf(broker.pid!);
    context.diagnostic(`a peak of ${peakMiB} MiB`);
    assert.ok(peakMiB < 0.9 * limitMiB);
  });

test('the Java producer splits a batch above the limit, and delivers each record', {
  skip: skipWithoutMemoryLimit || (await skipWithout('java')),
}, async (context) => {
  const { broker, client } = await limitedBroker(context);
  await client.createTopic('wide', { configs: { 'caudal.record.validation': 'always' } });
  const payloads = join(dirname(broker.logFile), 'payloads.txt');
  await writeFile(payloads, row.toString().repeat(10));
  // A split allocates `batch.size` for each MB of the decompressed batch, and several large batches can be in flight.
  const tools = await OfficialTools.start(['-Xmx3g']);
  context.after(() => tools.close());
  // Java lowers its estimate of the compression ratio with each batch. Its batches exceed the limit after about 1.1 GB.
  const records = 38_000;
  const tuning = ['batch.size=1000000', 'linger.ms=10000', 'compression.type=zstd'];
  const line = `--bootstrap-server ${broker.bootstrap} --topic wide --num-records ${records} --throughput -1 --payload-file ${payloads}`;
  const { exit, stdout, stderr } = await tools.run('producer-perf-test', [
    ...line.split(' '),
    '--command-property',
    ...tuning,
  ]);
  assert.equal(exit, 0, stdout + stderr);
  assert.match(await readFile(broker.logFile, 'utf8'), /a compressed batch was rejected/);
  assert.equal(await client.highWatermark('wide'), records, (stdout + stderr).slice(-4_000));
  context.diagnostic(`a peak of ${useOf(broker.pid!).peakMiB} MiB`);
});
