/**
 * Tells the version and the mode of a broker. No API returns the version of Kafka, but each release has added a version of some API, and
 * each release with KRaft has added a level of `metadata.version`. Neither shows the patch release.
 */
import type { FeatureDescription } from '../../../client/admin/features.ts';
import type { ServedVersions } from '../../../client/api-versions.ts';
import { describeTopicReadersApi } from '../../../common/protocol/generated/describe-topic-readers.ts';

export interface BrokerRelease {
  /** Such as `Kafka 3.9`, `Kafka 3.3 or 3.4`, or `Caudal`. */
  readonly version: string;
  readonly mode: 'ZooKeeper' | 'KRaft' | 'unknown';
}

export const caudalVersion = 'Caudal';

const apiKeys = {
  produce: 0,
  fetch: 1,
  leaderAndIsr: 4,
  joinGroup: 11,
  addPartitionsToTxn: 24,
  describeLogDirs: 35,
  electLeaders: 43,
  incrementalAlterConfigs: 44,
  alterPartitionReassignments: 45,
  describeClientQuotas: 48,
  describeUserScramCredentials: 50,
  describeQuorum: 55,
  describeCluster: 60,
  describeTransactions: 65,
} as const;

/** The releases that run with ZooKeeper, each with a version of an API that it has added. */
const firstServed: readonly (readonly [release: string, api: keyof typeof apiKeys, version: number])[] = [
  ['2.0', 'fetch', 8],
  ['2.1', 'fetch', 10],
  ['2.2', 'electLeaders', 0],
  ['2.3', 'incrementalAlterConfigs', 0],
  ['2.4', 'alterPartitionReassignments', 0],
  ['2.5', 'joinGroup', 7],
  ['2.6', 'describeClientQuotas', 0],
  ['2.7', 'describeUserScramCredentials', 0],
  ['2.8', 'describeCluster', 0],
  ['3.0', 'describeTransactions', 0],
  ['3.1', 'fetch', 13],
  ['3.2', 'joinGroup', 9],
  ['3.3 or 3.4', 'describeLogDirs', 4],
  ['3.5', 'fetch', 15],
  ['3.6', 'addPartitionsToTxn', 4],
  ['3.7', 'fetch', 16],
  ['3.8', 'produce', 11],
  ['3.9', 'fetch', 17],
];

/** The highest level of `metadata.version` that each release supports. */
const highestLevels: readonly (readonly [release: string, level: number])[] = [
  ['3.3', 7],
  ['3.4', 8],
  ['3.5', 11],
  ['3.6', 14],
  ['3.7', 19],
  ['3.8', 20],
  ['3.9', 21],
  ['4.0', 25],
  ['4.1', 27],
  ['4.2', 29],
  ['4.3', 30],
  ['4.4', 33],
];

function releaseOfApis(served: ServedVersions): string {
  const newest = firstServed.findLast(([, api, version]) => (served.get(apiKeys[api])?.max ?? -1) >= version);
  return newest?.[0] ?? 'before 2.0';
}

const releaseOfLevel = (highest: number): string =>
  highestLevels.find(([, level]) => level >= highest)?.[0] ?? `after ${highestLevels.at(-1)![0]}`;

export function releaseOf(served: ServedVersions, features: readonly FeatureDescription[]): BrokerRelease {
  // Only Caudal has this API.
  if (served.has(describeTopicReadersApi.key)) return { version: caudalVersion, mode: 'KRaft' };
  // Only a controller in ZooKeeper mode sends LeaderAndIsr.
  if (served.has(apiKeys.leaderAndIsr))
    return { version: `Kafka ${releaseOfApis(served)}`, mode: 'ZooKeeper' };
  const highest = features.find(({ name }) => name === 'metadata.version')?.maxSupported;
  if (highest !== undefined) return { version: `Kafka ${releaseOfLevel(highest)}`, mode: 'KRaft' };
  if (served.has(apiKeys.describeQuorum)) return { version: `Kafka ${releaseOfApis(served)}`, mode: 'KRaft' };
  return { version: 'unknown', mode: 'unknown' };
}
