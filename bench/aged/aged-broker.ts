/** The steps that the rows of the aged broker share. */
import { ageBrokers } from '../../test/support/aged/age.ts';
import { type AgedShape, streamEnd, streamNames, tableNames } from '../../test/support/aged/shape.ts';
import { checkpointsOf, writeEverywhere } from '../../test/support/aged/uses.ts';
import type { CaudalPeer } from '../../test/support/caudal.ts';
import { until } from '../../test/support/until.ts';
import { mustRun } from '../../test/support/process.ts';
import type { Broker } from '../broker.ts';
import type { Measure } from '../experiment.ts';
import { timeStart } from '../timed-start.ts';

/** The broker is stopped afterwards. */
export async function ageAndSync({ peer }: Broker, shape: AgedShape): Promise<void> {
  await ageBrokers([peer], shape);
  await mustRun('sync', ['--file-system', peer.dataFolder], { timeoutMs: 600_000 });
}

/** Returns the milliseconds from the start of the process until an aged log has acknowledged a record. */
export const timeFirstWrite = (broker: Broker, shape: AgedShape): Promise<number> =>
  timeStart(broker, () =>
    broker.withClient(async (client) => (await client.produceOne(streamNames(shape).at(-1)!)) === 0),
  );

/** A figure that only Caudal has. */
export const ownMeasure = (measure: Measure, absoluteAtMost?: number): Measure => ({
  ...measure,
  oursOnly: true,
  ...(absoluteAtMost !== undefined && { target: { ratio: 'at most', value: Infinity, absoluteAtMost } }),
});

/** Writes to all partitions, again and again, until three more checkpoints are complete. Returns the topic of each request. */
export async function writeThroughCheckpoints(
  { bootstrap, admin }: CaudalPeer,
  shape: AgedShape,
): Promise<string[]> {
  const wanted = (await checkpointsOf(admin)) + 3;
  const topics = [...streamNames(shape), ...tableNames(shape)];
  const written: string[] = [];
  const writeRound = async (): Promise<boolean> => {
    await writeEverywhere({ bootstrap, shape }, topics);
    written.push(...topics);
    return (await checkpointsOf(admin)) >= wanted;
  };
  await until('three checkpoints', writeRound, { limitMs: 600_000 });
  return written;
}

/** Fails unless each stream still has its history, and the records that `writeEverywhere` has written to `written`. */
export function requireRecords(broker: Broker, shape: AgedShape, written: readonly string[]): Promise<void> {
  return broker.withClient(async (client) => {
    for (const topic of streamNames(shape)) {
      const end = streamEnd(shape) + written.filter((one) => one === topic).length;
      const sum = (await client.endOffsets(topic, shape.partitions)) ?? 0;
      if (sum < end * shape.partitions) throw new Error(`${topic} has lost records, or is not served`);
    }
  });
}
