/** Predicts the effects of a fold: when each closed partition is empty, and which groups are affected. It changes nothing. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { describeTopicReadersApi } from '../../common/protocol/generated/describe-topic-readers.ts';
import type { Cluster } from '../cluster.ts';
import { describeTopicConfigs } from './configs.ts';
import { ApiError } from '../errors.ts';
import { newestTimestamps } from '../offsets.ts';

export interface IntendedFold {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  /** -1: only retention deletes the records. */
  readonly drainUntilMs: number;
  /** The fold has begun already. */
  readonly isRunning: boolean;
  /** Topic configurations that the caller will set before the fold. They override the current ones. */
  readonly configs?: ReadonlyMap<string, string>;
}

export interface DrainForecast {
  /**
   * The time at which each closed partition is empty: 0 for "at once", Infinity for "never". Records that are written before the fold
   * begins make it later.
   */
  readonly closed: readonly { readonly partition: number; readonly emptyAtMs: number }[];
  /** The latest of these times: the closed partitions disappear together. */
  readonly goneAtMs: number;
  /** Sentences for the user about the consequences of the fold. */
  readonly effects: readonly string[];
}

export interface AffectedGroup {
  readonly groupId: string;
  readonly isStreams: boolean;
}

export async function forecastDrain(cluster: Cluster, fold: IntendedFold): Promise<DrainForecast> {
  const { name, from, to, drainUntilMs, isRunning } = fold;
  const entries = (await describeTopicConfigs(cluster, [name])).get(name) ?? [];
  const config = (key: string): string =>
    fold.configs?.get(key) ?? entries.find((entry) => entry.name === key)?.value ?? '';
  const isCompacted = config('cleanup.policy').includes('compact');
  const isUnlimited = Number(config('retention.ms')) < 0 || !config('cleanup.policy').includes('delete');
  const retentionMs = isUnlimited ? Infinity : Number(config('retention.ms'));
  const partitions = Array.from({ length: from - to }, (_, index) => to + index);
  const newest = await newestTimestamps(cluster, name, partitions);
  const closed = partitions.map((partition) => {
    const timestamp = newest.get(partition) ?? cluster.ports.clock.wall();
    if (isCompacted || (timestamp < 0 && (isRunning || !isUnlimited))) return { partition, emptyAtMs: 0 };
    return {
      partition,
      emptyAtMs: Math.min(timestamp + retentionMs, drainUntilMs < 0 ? Infinity : drainUntilMs),
    };
  });
  const keptFor = config('caudal.retention.keep.for');
  const effects = [
    `Writes to partition p >= ${to} go to partition p mod ${to}.`,
    isCompacted
      ? 'The keys of the closed partitions are copied there. This cannot be undone.'
      : `The closed partitions stay readable until their records expire. Until then, you can undo the fold: ask for ${from} partitions again.`,
    drainUntilMs >= 0 && 'Records that are left at the given date are deleted, read or not.',
    !isCompacted &&
      Number(config('retention.bytes')) >= 0 &&
      'A closed partition shares retention.bytes with its target, so it may be empty earlier.',
    !isCompacted && keptFor !== '' && `Records that ${keptFor} has not read stay longer.`,
    config('caudal.ordering') === 'strict'
      ? 'Consumers get new records when all groups have read the closed partitions.'
      : 'Consumers may get new records of a key before its old ones.',
    'Restart producers that use librdkafka when the closed partitions are gone.',
  ].filter((effect) => effect !== false);
  return { closed, goneAtMs: closed.reduce((last, one) => Math.max(last, one.emptyAtMs), 0), effects };
}

/** The groups that have offsets or subscribed members for the topic. Retries while a coordinator is not available. */
export function affectedGroups(cluster: Cluster, topic: string): Promise<readonly AffectedGroup[]> {
  return cluster.retry(async () => {
    const response = await (await cluster.any()).request(describeTopicReadersApi, { topic, shards: [] });
    if (response.errorCode !== errorCode.NONE)
      throw new ApiError(response.errorCode, topic, response.errorMessage || null);
    return response.groups.map(({ groupId, isStreams }) => ({ groupId, isStreams }));
  });
}
