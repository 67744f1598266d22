/** The real records of the long run. Each load has one producer and a group of two members, in the program of `ledger/`. */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { untilAccepted, withPatientClient } from '../../support/aged/age.ts';
import { epochsOfYear, streamEnd, streamNames, tableNames } from '../../support/aged/shape.ts';
import type { AgedTarget } from '../../support/aged/uses.ts';
import { JsonLines } from '../../support/json-lines.ts';
import { patienceMs } from '../../support/patience.ts';
import { buildOptimizedGo } from '../../support/programs/go.ts';

interface LedgerLoad {
  readonly name: string;
  readonly topics: readonly string[];
  /** The first partitions of each topic get records, in turn. */
  readonly partitions: number;
  readonly firstOffset: number;
  readonly recordBytes: number;
  readonly bytesPerSecond: number;
  /** Keys of each partition. Default: no key repeats. */
  readonly keys?: number;
  /** Retention deletes the records during the run. */
  readonly expires?: boolean;
}

export interface LedgerStatus {
  /** By the name of the load. */
  readonly ackedBytes: Readonly<Record<string, number>>;
  readonly unacked: number;
  readonly unread: number;
  /** Records that were refused, lost, repeated or changed. */
  readonly problems: readonly string[];
  /** Of a consumer, which has tried again. */
  readonly lastError: string;
}

export interface RunLength {
  readonly durationMs: number;
  /** Bytes that retention and compaction must remove. The producers write a quarter more. */
  readonly bytes: number;
}

export async function startLoads(
  { bootstrap, shape }: AgedTarget,
  { durationMs, bytes }: RunLength,
): Promise<JsonLines> {
  const rate = (share: number): number => (1000 * share * bytes) / durationMs;
  const segments = {
    'segment.bytes': String(Math.max(1 << 20, Math.round(bytes / 600))),
    'file.delete.delay.ms': '5000',
  };
  const configs = {
    events: { ...segments, 'retention.ms': String(Math.max(90_000, Math.round(durationMs / 10))) },
    state: { ...segments, 'cleanup.policy': 'compact' },
  };
  const fresh = { partitions: 6, firstOffset: 0 };
  await withPatientClient(bootstrap, async (client) => {
    for (const [topic, own] of Object.entries(configs)) {
      const spec = { partitions: fresh.partitions, replicationFactor: 3, configs: own };
      await untilAccepted(async () => (await client.requestTopic(topic, spec)).errorCode);
    }
  });
  const streams = streamNames(shape);
  assert.ok(streams.length >= 2, 'the loads need two streams');
  const aged = { partitions: shape.partitions, firstOffset: streamEnd(shape), recordBytes: 8_000 };
  const loads: LedgerLoad[] = [
    {
      ...fresh,
      name: 'events',
      topics: ['events'],
      recordBytes: 16_000,
      bytesPerSecond: rate(0.9),
      expires: true,
    },
    {
      ...fresh,
      name: 'state',
      topics: ['state'],
      recordBytes: 4_000,
      bytesPerSecond: rate(0.3),
      keys: Math.ceil(bytes / 4e6),
    },
    { ...aged, name: 'streams', topics: streams.slice(0, -1), bytesPerSecond: rate(0.025) },
    // In a full run, these two fill their half-full segments, and roll them.
    { ...aged, name: 'busy', topics: streams.slice(-1), partitions: 2, bytesPerSecond: rate(0.02) },
    {
      ...aged,
      name: 'tables',
      topics: tableNames(shape),
      firstOffset: epochsOfYear,
      bytesPerSecond: rate(0.005),
    },
  ];
  const folder = await buildOptimizedGo('aged-ledger', join(import.meta.dirname, 'ledger'));
  return new JsonLines(join(folder, 'ledger'), [bootstrap, JSON.stringify(loads)]);
}

/** With `finish`, the producers stop, and new groups read the records once more. */
export const statusOf = async (ledger: JsonLines, finish = false): Promise<LedgerStatus> =>
  (await ledger.ask({ finish }, patienceMs)) as unknown as LedgerStatus;

const pathsIn = (folder: string, pattern: RegExp): string[] =>
  readdirSync(folder)
    .filter((name) => pattern.test(name))
    .map((name) => join(folder, name));

const segmentsOf = (folder: string, topic: string): string[] =>
  pathsIn(folder, new RegExp(`^${topic}-\\d+$`)).flatMap((partition) => pathsIn(partition, /\.log$/));

/** Acknowledged bytes of a new topic that none of these data folders has any more. */
export function removedBytes(
  { ackedBytes }: LedgerStatus,
  topic: 'events' | 'state',
  folders: readonly string[],
): number {
  const kept = folders.map((folder) =>
    segmentsOf(folder, topic).reduce(
      (sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0),
      0,
    ),
  );
  return Math.max(0, ackedBytes[topic]! - Math.max(...kept));
}
