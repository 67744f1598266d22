/**
 * Writes kept records again, each into its own partition and in their old order. They get new offsets, and keep everything else. The entries
 * stay, so a second call writes the records a second time, unless the topic is compacted.
 */
import { Producer } from '../producer.ts';
import type { KeptOutcome } from '../../common/protocol/kept/kept-outcome.ts';
import { ClientClosedError, KafkaClientError } from '../errors.ts';
import { chooseKept, type RewriteOptions } from './kept-choice.ts';
import { exportKept, type KeptReader } from './kept-export.ts';
import type { KeptGap, ListedKeptEntry } from './kept-list.ts';
import { KeptTopicRules } from './topic-rules.ts';

export interface KeptCount {
  /** The number of distinct records with each outcome. */
  readonly records: Readonly<Record<KeptOutcome, number>>;
  readonly gaps: readonly KeptGap[];
}

export interface RewritePlan extends KeptCount {
  /** The records that would be written, by outcome. */
  readonly planned: KeptCount['records'];
  /** The records that are left out, by their verdict in `newer-values.ts`. */
  readonly leftOut: { readonly outdated: number; readonly absent: number };
  readonly rules: KeptTopicRules;
  /** Why the topic would refuse some of the planned records. */
  readonly refusal: string | undefined;
}

export interface KeptProduction {
  /** The number of acknowledged records. */
  readonly produced: number;
  readonly gaps: readonly KeptGap[];
  /** The error that has stopped the producer. Some unacknowledged records may be stored too. */
  readonly failure: KafkaClientError | undefined;
}

export async function countKept(reader: KeptReader, entries: readonly ListedKeptEntry[]): Promise<KeptCount> {
  const records = { committed: 0, aborted: 0, undecided: 0 };
  const gaps: KeptGap[] = [];
  for await (const part of exportKept(reader, entries)) {
    if (part.kind === 'record') records[part.outcome]++;
    else gaps.push({ place: part.place, problem: part.problem });
  }
  return { records, gaps };
}

/** Reads all records once, so that a person can decide before anything is written. */
export async function planKept(
  reader: KeptReader,
  entries: readonly ListedKeptEntry[],
  outcomes: readonly KeptOutcome[],
  choice: RewriteOptions = {},
): Promise<RewritePlan> {
  const rules = await KeptTopicRules.read(reader, entries[0]!.topic);
  const records = { committed: 0, aborted: 0, undecided: 0 };
  const planned = { ...records };
  const leftOut = { outdated: 0, absent: 0 };
  const gaps: KeptGap[] = [];
  const refused = new Map<string, number>();
  for await (const part of chooseKept(reader, { ...choice, entries, outcomes, rules })) {
    if (part.kind === 'gap') {
      gaps.push({ place: part.place, problem: part.problem });
      continue;
    }
    records[part.outcome]++;
    if (part.verdict === 'write') {
      planned[part.outcome]++;
      const setting = await rules.obstacleTo(part.record);
      if (setting !== undefined) refused.set(setting, (refused.get(setting) ?? 0) + 1);
    } else if (part.verdict !== 'other-outcome') leftOut[part.verdict]++;
  }
  const causes = Array.from(refused, ([setting, count]) => `${setting} would refuse ${count} of the records`);
  const refusal =
    causes.length === 0 ? undefined : `${causes.join(', and ')}; change the settings of the topic first`;
  return { records, planned, leftOut, gaps, rules, refusal };
}

/** `entries` belong to one topic. Rejects with a KafkaClientError only before the first record is sent. */
export async function produceKept(
  reader: KeptReader,
  entries: readonly ListedKeptEntry[],
  outcomes: readonly KeptOutcome[],
  choice: RewriteOptions = {},
): Promise<KeptProduction> {
  const { cluster } = reader;
  const { topic } = entries[0]!;
  const options = {
    acks: -1,
    codec: 'none',
    codecs: reader,
    compressesLargeRecords: true,
    deliveryTimeoutMs: cluster.retryTimeoutMs,
  } as const;
  const producer = await Producer.open(cluster, topic, options);
  const rules = await KeptTopicRules.read(reader, topic);
  const order = { ...choice, entries, outcomes, rules, ownProducerId: producer.identity?.producerId };
  const gaps: KeptGap[] = [];
  let failure: KafkaClientError | undefined;
  try {
    for await (const part of chooseKept(reader, order)) {
      if (part.kind === 'gap') gaps.push({ place: part.place, problem: part.problem });
      else if (part.verdict === 'write') await producer.send(part.partition, part.record);
    }
    await producer.flush();
  } catch (error) {
    if (!(error instanceof KafkaClientError) || error instanceof ClientClosedError) throw error;
    failure = error;
  }
  return { produced: producer.delivered, gaps, failure };
}
