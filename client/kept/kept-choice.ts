/** Chooses the kept records that are written again, and their partitions. The plan and the write both use it. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { KeptOutcome } from '../../common/protocol/kept/kept-outcome.ts';
import { isDraining, lastFolds } from '../admin/folds.ts';
import { recordBytesBound } from '../batch-encoder.ts';
import { ApiError } from '../errors.ts';
import { homePartitions } from '../home-partition.ts';
import { exportKept, type KeptPart, type KeptReader, type KeptRecord } from './kept-export.ts';
import type { ListedKeptEntry } from './kept-list.ts';
import { type KeyVerdict, NewerValues } from './newer-values.ts';
import type { KeptTopicRules } from './topic-rules.ts';

export interface RewriteOptions {
  /** Also takes the entries that are not lost. */
  readonly anyReason?: boolean;
  /** Does not compare the records with the log. */
  readonly replacesNewer?: boolean;
  /** Also takes the keys whose tombstone may have expired. */
  readonly withAbsentKeys?: boolean;
  /** The memory for kept records. */
  readonly windowBytes?: number;
}

export interface RewriteOrder extends RewriteOptions {
  /** All of one topic, and at least one. */
  readonly entries: readonly ListedKeptEntry[];
  readonly outcomes: readonly KeptOutcome[];
  readonly rules: KeptTopicRules;
  readonly ownProducerId?: number | undefined;
}

export type ChosenPart =
  | Exclude<KeptPart, KeptRecord>
  | (KeptRecord & { readonly partition: number; readonly verdict: KeyVerdict | 'other-outcome' });

const defaultWindowBytes = 64 << 20;
/** The objects that describe one record. */
const recordOverheadBytes = 500;

/** With any other reason, somebody has deleted the records on purpose, or the log may have them. */
const lossReasons = ['unclean-election', 'superseded-history', 'mirror-cut'];

export const isLost = ({ reason }: ListedKeptEntry): boolean => lossReasons.includes(reason);

export const otherReasonsOf = (entries: readonly ListedKeptEntry[]): string[] => [
  ...new Set(entries.filter((entry) => !isLost(entry)).map(({ reason }) => reason)),
];

function cutOffsetsOf(entries: readonly ListedKeptEntry[]): Map<number, number> {
  const offsets = new Map<number, number>();
  for (const { partition, startOffset } of entries.filter(isLost))
    offsets.set(partition, Math.min(startOffset, offsets.get(partition) ?? Infinity));
  return offsets;
}

async function* windowsOf(parts: AsyncIterable<KeptPart>, bytesMax: number): AsyncGenerator<KeptPart[]> {
  const window: KeptPart[] = [];
  let bytes = 0;
  for await (const part of parts) {
    window.push(part);
    bytes += recordOverheadBytes + (part.kind === 'record' ? recordBytesBound(part.record) : 0);
    if (bytes < bytesMax) continue;
    yield window.splice(0);
    bytes = 0;
  }
  yield window;
}

/** Rejects with a KafkaClientError. */
export async function* chooseKept(reader: KeptReader, order: RewriteOrder): AsyncGenerator<ChosenPart> {
  const { rules, outcomes, ownProducerId, windowBytes = defaultWindowBytes } = order;
  const { topic } = order.entries[0]!;
  const entries = order.anyReason === true ? order.entries : order.entries.filter(isLost);
  const route = await reader.cluster.retry(() => reader.cluster.route(topic));
  const homeOf = await homePartitions(reader.cluster, topic, route.partitions.length);
  const homeless = entries.find(({ partition }) => homeOf(partition) === undefined);
  if (homeless !== undefined) {
    const detail = `${topic} has no partition ${homeless.partition}, so nothing was written; add partitions first`;
    throw new ApiError(errorCode.INVALID_PARTITIONS, topic, detail);
  }
  const compares = rules.mayBeCompacted && order.replacesNewer !== true;
  const fold = (await lastFolds(reader.cluster, [topic])).get(topic);
  const homesOf = (partition: number): number[] => {
    const home = homeOf(partition)!;
    // The broker redirects the writes to a closed partition.
    return fold !== undefined && isDraining(fold) && home >= fold.to ? [home % fold.to, home] : [home];
  };
  const { tombstoneMs } = rules;
  const target = { route, homesOf, cutOffsets: cutOffsetsOf(entries), tombstoneMs, ownProducerId };
  for await (const window of windowsOf(exportKept(reader, entries), compares ? windowBytes : 1 << 20)) {
    yield* window.filter((part) => part.kind === 'gap');
    const records = window.filter((part) => part.kind === 'record');
    const newer = compares ? await NewerValues.read(reader, target, records) : undefined;
    for (const part of records) {
      const verdict = outcomes.includes(part.outcome) ? (newer?.verdictOn(part) ?? 'write') : 'other-outcome';
      const isIncluded = verdict === 'absent' && order.withAbsentKeys === true;
      yield { ...part, partition: homeOf(part.entry.partition)!, verdict: isIncluded ? 'write' : verdict };
    }
  }
}
