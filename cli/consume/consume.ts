/**
 * `caudal consume`: prints records as they arrive. The records of each partition are in offset order.
 * Ctrl-C is the normal way to stop, so the exit code is 0.
 */
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import type { SchemaRegistry } from '../../common/schemas/registry.ts';
import { openBatch } from '../../client/batch-decoder.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type ConsumedBatch, Consumer, type PartitionRange } from '../../client/consumer.ts';
import { interruption } from '../terminal/interruption.ts';
import { Output } from '../terminal/output.ts';
import { countText, startProgress } from '../terminal/progress.ts';
import { recordDecoder } from './decoded-record.ts';
import { chosenPartitions, rangesOf } from './ranges.ts';
import type { RecordFormat } from './record-format.ts';
import type { StartPosition } from './start-position.ts';

const maxWaitMs = 500;

export interface ConsumeOptions {
  readonly from: StartPosition;
  /** Stops before this position, or at the current end of the log if that comes first. */
  readonly until?: StartPosition;
  /** Undefined: all partitions. */
  readonly partition?: readonly number[];
  readonly max?: number;
  /** Stops at the current end of the log. */
  readonly exit: boolean;
  readonly format: RecordFormat;
  /** Prints control characters also to a terminal. */
  readonly raw: boolean;
  readonly readCommitted: boolean;
  /** It is called at most once, for the first record that may have a schema. */
  readonly openRegistry?: () => Promise<SchemaRegistry | undefined>;
  /** Milliseconds. */
  readonly timeout: number;
}

export async function runConsume(cluster: Cluster, topic: string, options: ConsumeOptions): Promise<void> {
  const { from, readCommitted } = options;
  const route = await cluster.routeWhenReady(topic);
  const all = route.partitions.map(({ partition }) => partition);
  const partitions = chosenPartitions(topic, all, options.partition);
  const until: StartPosition | undefined = options.until ?? (options.exit ? { kind: 'end' } : undefined);
  const query = { topic, partitions, from, until, readCommitted };
  const ranges = await rangesOf(cluster, query);
  const consumer = new Consumer(cluster, route, {
    crc32c: nodeCrc32c,
    maxWaitMs: Math.min(maxWaitMs, options.timeout / 2),
    longWaitMsMax: options.timeout / 2,
    readCommitted,
    onGap: (partition, first, next) =>
      process.stderr.write(`caudal: ${topic}-${partition}: offsets ${first} to ${next - 1} were deleted\n`),
  });
  await print(consumer, ranges, { topic, options });
}

/** Returns an upper bound for the number of records in the ranges. Undefined if a range has no end and `max` is not set. */
function expectedRecords(ranges: readonly PartitionRange[], max: number | undefined): number | undefined {
  let sum = 0;
  for (const { start, end } of ranges) {
    if (end === undefined) return max;
    sum += end - start;
  }
  return Math.min(sum, max ?? sum);
}

async function print(
  consumer: Consumer,
  ranges: readonly PartitionRange[],
  context: { readonly topic: string; readonly options: ConsumeOptions },
): Promise<void> {
  const { topic, options } = context;
  const output = new Output(process.stdout);
  const progress = startProgress({ sharesTerminal: process.stdout.isTTY });
  const stop = interruption();
  const expected = expectedRecords(ranges, options.max);
  const max = options.max ?? Infinity;
  const escapes = process.stdout.isTTY && !options.raw;
  const decode = recordDecoder(options.openRegistry);
  let printed = 0;
  try {
    for await (const consumed of untilAborted(consumer.batches(ranges), stop.signal)) {
      const name = `${topic}-${consumed.partition}`;
      for (const record of await openBatch(consumed.batch, name, nodeCompression)) {
        if (record.offset < consumed.start || record.offset >= consumed.end) continue;
        const placed = { topic, partition: consumed.partition, record, escapes };
        const decoding = decode(placed);
        for (const part of options.format(decoding === undefined ? placed : await decoding)) {
          const drained = output.write(part);
          if (drained !== undefined) await drained;
        }
        if (++printed >= max || stop.signal.aborted) return;
      }
      await output.flush();
      progress.update(() => progressText(printed, expected));
      if (stop.signal.aborted) return;
    }
  } finally {
    progress.end();
    stop.release();
    await output.flush();
  }
}

const progressText = (printed: number, expected: number | undefined): string =>
  expected === undefined || expected === 0
    ? `${countText(printed)} records`
    : `${countText(printed)} of ${countText(expected)} records, ${Math.floor((printed / expected) * 100)} %`;

/** Yields batches until they end or the signal is aborted. A pending read does not delay the abort. */
async function* untilAborted(
  batches: AsyncGenerator<ConsumedBatch>,
  signal: AbortSignal,
): AsyncGenerator<ConsumedBatch> {
  const aborted = new Promise<undefined>((resolve) => {
    signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });
  for (;;) {
    const next = batches.next();
    const result = await Promise.race([next, aborted]);
    if (result === undefined) {
      // The pending read rejects when the connection is closed. Ignore that.
      next.catch(() => undefined);
      return;
    }
    if (result.done === true) return;
    yield result.value;
  }
}
