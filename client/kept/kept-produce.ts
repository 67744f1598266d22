/**
 * Writes kept records again, each into its own partition and in their old order. They get new offsets, and keep everything else. The entries
 * stay, so a second call writes all records a second time.
 */
import { homePartitions } from '../home-partition.ts';
import { Producer } from '../producer.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { KeptOutcome } from '../../common/protocol/kept/kept-outcome.ts';
import { ApiError, ClientClosedError, KafkaClientError } from '../errors.ts';
import { exportKept, type KeptReader } from './kept-export.ts';
import type { KeptGap, ListedKeptEntry } from './kept-list.ts';

export interface KeptCount {
  /** The number of distinct records with each outcome. */
  readonly records: Readonly<Record<KeptOutcome, number>>;
  readonly gaps: readonly KeptGap[];
}

export interface KeptProduction {
  /** The number of acknowledged records. */
  readonly produced: number;
  readonly gaps: readonly KeptGap[];
  /** The error that has stopped the producer. Some unacknowledged records may be stored too. */
  readonly failure: KafkaClientError | undefined;
}

/** Reads all records once, so that a person can decide before anything is written. */
export async function countKept(reader: KeptReader, entries: readonly ListedKeptEntry[]): Promise<KeptCount> {
  const records = { committed: 0, aborted: 0, undecided: 0 };
  const gaps: KeptGap[] = [];
  for await (const part of exportKept(reader, entries)) {
    if (part.kind === 'record') records[part.outcome]++;
    else gaps.push({ place: part.place, problem: part.problem });
  }
  return { records, gaps };
}

/** `entries` belong to one topic. Rejects with a KafkaClientError only before the first record is sent. */
export async function produceKept(
  reader: KeptReader,
  entries: readonly ListedKeptEntry[],
  outcomes: readonly KeptOutcome[],
): Promise<KeptProduction> {
  const { cluster } = reader;
  const { topic } = entries[0]!;
  const options = {
    acks: -1,
    codec: 'none',
    codecs: reader,
    deliveryTimeoutMs: cluster.retryTimeoutMs,
  } as const;
  const producer = await Producer.open(cluster, topic, options);
  const homeOf = await homePartitions(cluster, topic, producer.partitions.length);
  const homeless = entries.find(({ partition }) => homeOf(partition) === undefined);
  if (homeless !== undefined) {
    const detail = `${topic} has no partition ${homeless.partition}, so nothing was written; add partitions first`;
    throw new ApiError(errorCode.INVALID_PARTITIONS, topic, detail);
  }
  const gaps: KeptGap[] = [];
  let failure: KafkaClientError | undefined;
  try {
    for await (const part of exportKept(reader, entries)) {
      if (part.kind === 'gap') gaps.push({ place: part.place, problem: part.problem });
      else if (outcomes.includes(part.outcome))
        await producer.send(homeOf(part.entry.partition)!, part.record);
    }
    await producer.flush();
  } catch (error) {
    if (!(error instanceof KafkaClientError) || error instanceof ClientClosedError) throw error;
    failure = error;
  }
  return { produced: producer.delivered, gaps, failure };
}
