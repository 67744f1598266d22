// The RecordConverter port: the same contract for the thread and for the simulation, and the life of the thread.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { startConversionThread, ThreadConverter } from '../../../broker/os/conversion/thread-converter.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import {
  ConverterError,
  type RecordConverter,
  type UpConversion,
} from '../../../common/port/record-converter.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { batchCodec, batchHeader, batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { decodeRecords } from '../../../common/protocol/record.ts';
import { simConverter } from '../../sim/world/sim-converter.ts';
import { mustRun } from '../../support/process.ts';
import { gzipWrapper, messageSet, oldEntry } from '../../support/wire/message-sets.ts';

// The thread does not keep the process alive. In a broker, the listeners do.
const keepAlive = setInterval(() => undefined, 1_000);
after(() => clearInterval(keepAlive));

const logger = { error: () => undefined };
const jobOf = (bytes: Uint8Array): UpConversion => ({
  bytes,
  bytesMax: 1 << 20,
  decompressedBytesMax: 1 << 20,
});
const smallJob = jobOf(messageSet({ magic: 1, value: 'v' }));

async function valuesOf(batch: Uint8Array): Promise<string[]> {
  const payload = await nodeCompression.decompress(
    batchCodec(batch, 0),
    batch.subarray(batchHeaderBytes),
    1 << 20,
  );
  return [...decodeRecords(batchHeader(batch, 0), payload)].map(({ value }) =>
    Buffer.from(value!).toString(),
  );
}

const adaptors: Readonly<Record<string, RecordConverter>> = {
  thread: new ThreadConverter({ logger, idleMs: 60_000 }),
  simulation: simConverter(systemTimers),
};

for (const [name, converter] of Object.entries(adaptors)) {
  test(`${name}: a set in each codec becomes a batch in that codec, and its own bytes stay unchanged`, async () => {
    const inner = messageSet({ magic: 1, value: 'a' }, { magic: 1, offset: 1, value: 'b'.repeat(70_000) });
    for (const codec of [
      compressionCodec.none,
      compressionCodec.gzip,
      compressionCodec.snappy,
      compressionCodec.lz4,
    ]) {
      const value = await nodeCompression.compress(codec, inner);
      const set = codec === compressionCodec.none ? inner : oldEntry({ magic: 1, attributes: codec, value });
      const before = Buffer.from(set);
      const { result, workMs } = await converter.up(jobOf(set));
      assert.equal(batchCodec(result.bytes, 0), codec);
      assert.deepEqual(await valuesOf(result.bytes), ['a', 'b'.repeat(70_000)]);
      assert.deepEqual(set, before);
      assert.ok(workMs > 0);
    }
  });

  test(`${name}: concurrent jobs get their own results, in order, also beside a decompression bomb`, async () => {
    const bomb = gzipWrapper({ magic: 0 }, new Uint8Array(2 << 20));
    const sets = Array.from({ length: 200 }, (_, index) =>
      index === 100 ? bomb : messageSet({ magic: 0, value: `${index}` }),
    );
    const order: number[] = [];
    const results = await Promise.all(
      sets.map((set, index) => converter.up(jobOf(set)).finally(() => order.push(index))),
    );
    assert.deepEqual(order, [...sets.keys()]);
    for (const [index, { result }] of results.entries())
      if (index === 100)
        assert.deepEqual([result.errorCode, result.bytes.length], [errorCode.INVALID_RECORD, 0]);
      else assert.deepEqual(await valuesOf(result.bytes), [`${index}`]);
  });
}

test('the thread starts with the first job, ends when it is idle, and starts again', async () => {
  const threads: Worker[] = [];
  const exits: Promise<unknown>[] = [];
  const startThread = (): Worker => {
    threads.push(startConversionThread());
    exits.push(once(threads.at(-1)!, 'exit'));
    return threads.at(-1)!;
  };
  const converter = new ThreadConverter({ logger, idleMs: 5, startThread });
  assert.equal(threads.length, 0);
  for (const round of [0, 1]) {
    assert.equal((await converter.up(smallJob)).result.errorCode, errorCode.NONE);
    await exits[round];
  }
  assert.equal(threads.length, 2);
});

test('if the thread dies or cannot start, its jobs fail, the reason is logged, and the next job succeeds', async () => {
  const starts = [
    () => new Worker('throw new Error("planned death")', { eval: true }),
    () => new Worker('process.exit(3)', { eval: true }),
    () => assert.fail('no more threads'),
    startConversionThread,
  ];
  const reasons: unknown[] = [];
  const converter = new ThreadConverter({
    logger: { error: (_message, fields) => reasons.push(fields?.['reason']) },
    idleMs: 60_000,
    startThread: () => starts.shift()!(),
  });
  while (starts.length > 1)
    await Promise.all([1, 2].map(() => assert.rejects(converter.up(smallJob), ConverterError)));
  assert.deepEqual(reasons, ['planned death', 'its thread has ended with code 3', 'no more threads']);
  assert.equal((await converter.up(smallJob)).result.errorCode, errorCode.NONE);
});

test('an idle thread does not keep its process alive', async () => {
  const adaptor = new URL('../../../broker/os/conversion/thread-converter.ts', import.meta.url);
  const program = `
    const keepAlive = setInterval(() => undefined, 1000);
    import('${adaptor.href}').then(async ({ ThreadConverter }) => {
      const converter = new ThreadConverter({ logger: console, idleMs: 3_600_000 });
      const { result } = await converter.up({ bytes: new Uint8Array(26), bytesMax: 99, decompressedBytesMax: 99 });
      console.log(result.message);
      clearInterval(keepAlive);
    });`;
  assert.match(String((await mustRun(process.execPath, ['-e', program])).stdout), /claims 0 bytes/);
});

test('thread: large jobs of one turn go in separate messages, and keep their order', async (context) => {
  const posts = context.mock.method(Worker.prototype, 'postMessage');
  const values = ['a'.repeat(300_000), 'b'.repeat(300_000), 'c', 'd'];
  const converted = await Promise.all(
    values.map((value) => adaptors['thread']!.up(jobOf(messageSet({ magic: 1, value })))),
  );
  assert.deepEqual((await Promise.all(converted.map(({ result }) => valuesOf(result.bytes)))).flat(), values);
  assert.deepEqual(
    posts.mock.calls.map((call) => (call.arguments[0] as unknown[]).length),
    [1, 1, 2],
  );
});
