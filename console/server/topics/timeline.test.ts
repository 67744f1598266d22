/** The axis of a timeline, and the requests for its bands. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Cluster } from '../../../client/cluster.ts';
import type { ListOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import type { SampledPartition } from '../sampler/snapshot.ts';
import { axisOf, timeOnAxis } from './timeline-axis.ts';
import { BandReader } from './timeline-bands.ts';

const hour = 3_600_000;
const nowMs = 500_000 * hour;

test('the whole range has all records and a near edge, but not one timestamp from long ago', () => {
  const hoursOf = (oldest: number, newest: number, edge?: number): number => {
    const extents = [{ start: 0, end: 9, oldestMs: nowMs - oldest * hour, newestMs: nowMs - newest * hour }];
    const { fromMs } = axisOf({}, { nowMs, edgeMs: edge && nowMs - edge * hour, extents });
    return Math.floor((nowMs - fromMs) / hour);
  };
  assert.deepEqual(
    [hoursOf(6, 0), hoursOf(6, 0, 168), hoursOf(6, 0, 8), hoursOf(500_000, 0, 4), hoursOf(30, 20, 4)],
    [6, 6, 8, 8, 30],
  );
});

test('each range has at most 150 steps, which cover it', () => {
  for (let spanMs = 1; spanMs < 8.64e15; spanMs = Math.ceil(spanMs * 1.1)) {
    const { timesMs } = axisOf({ spanMs }, { nowMs: nowMs + 7, edgeMs: undefined, extents: [] });
    assert.ok(
      timesMs.length <= 151 && timesMs[0]! <= Math.max(0, nowMs + 7 - spanMs) && timesMs.at(-1)! > nowMs,
      `${spanMs}`,
    );
  }
});

test('an offset is placed by its timestamp only where that agrees with the band', () => {
  const axis = { fromMs: 100, toMs: 300, stepMs: 100, timesMs: [100, 200, 300] };
  const place = (offset: number, guessMs?: number) => timeOnAxis(axis, [10, 20, 60], offset, guessMs);
  assert.deepEqual([place(30, 290), place(30, 5), place(30)], [290, 225, 225]);
  assert.deepEqual([place(3, 50), place(3, 250), place(60, 400), place(60)], [50, undefined, 400, undefined]);
});

test('a leader gets one request for each step with records, for all its partitions', async () => {
  const timestamps = [10, 11, 500, 20, 990];
  let requests = 0;
  const request = (_: unknown, { topics: [topic] }: ListOffsetsRequest): Promise<object> => {
    requests++;
    const partitions = topic!.partitions.map(({ partitionIndex, timestamp }) => {
      const offset =
        { '-1': 5, '-2': 0, '-3': 4 }[String(timestamp)] ?? timestamps.findIndex((one) => one >= timestamp);
      return { partitionIndex, errorCode: 0, offset, timestamp: timestamps[offset] ?? -1 };
    });
    return Promise.resolve({ topics: [{ name: 't', partitions }] });
  };
  const cluster = { node: () => Promise.resolve({ request, serves: () => false }) } as unknown as Cluster;
  const partitions = Array.from(
    { length: 100 },
    (_, partition) => ({ partition, leader: partition % 2 }) as SampledPartition,
  );
  const reader = new BandReader(
    cluster,
    { name: 't', partitions },
    [{ brokerId: 1, reason: 'down' }],
    new AbortController().signal,
  );
  await reader.readExtents();
  await reader.readOffsets(Array.from({ length: 12 }, (_, step) => 100 * step));
  assert.deepEqual(reader.offsets.get(98), [0, 2, 2, 2, 2, 2, 4, 4, 4, 4, 5, 5]);
  assert.deepEqual([reader.offsets.size, requests], [50, 4 + 4]);
});
