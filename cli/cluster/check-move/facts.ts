/** The facts about a cluster of Apache Kafka from which the check of a move draws its conclusions. Undefined means: not read. */
import type { KafkaSettings } from '../../../broker/offline/kafka-settings.ts';
import type { FeatureDescription } from '../../../client/admin/features.ts';
import type { GroupListing } from '../../../client/groups/groups.ts';
import type { BrokerRelease } from './release.ts';

/** Something that the check could not read. */
export interface Unread {
  readonly what: string;
  readonly reason: string;
}

export interface ReplicaSize {
  readonly topic: string;
  readonly partition: number;
  readonly bytes: number;
}

export interface BrokerFacts {
  readonly id: number;
  readonly release?: BrokerRelease | undefined;
  readonly features?: readonly FeatureDescription[] | undefined;
  readonly settings?: KafkaSettings | undefined;
  readonly replicas?: readonly ReplicaSize[] | undefined;
}

export interface TopicFacts {
  readonly name: string;
  readonly isInternal: boolean;
  /** The in-sync replicas of each partition. */
  readonly partitions: readonly (readonly number[])[];
  readonly settings?: KafkaSettings | undefined;
}

export interface KafkaFacts {
  readonly clusterId: string | null;
  /** Also the brokers that do not run. */
  readonly brokers: readonly BrokerFacts[];
  /** The topics that the user may describe. */
  readonly topics: readonly TopicFacts[];
  readonly groups?: readonly GroupListing[] | undefined;
  readonly acls?: number | undefined;
  /** Users with a SCRAM credential. */
  readonly users?: number | undefined;
  readonly unread: readonly Unread[];
}

/** Returns the value of a setting, whether it was given or is the default. */
export const valueOf = (settings: KafkaSettings | undefined, name: string): string | undefined =>
  settings?.given.get(name) ?? settings?.defaults.get(name);

export function dataFoldersOf({ settings }: BrokerFacts): string[] {
  const list = valueOf(settings, 'log.dirs') ?? valueOf(settings, 'log.dir') ?? '';
  return list
    .split(',')
    .map((folder) => folder.trim())
    .filter((folder) => folder !== '');
}

const namesShownMax = 5;

/** Returns a text such as `topics a, b, c, d, e and 7 more`. */
export function listed(noun: string, names: readonly (string | number)[]): string {
  const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
  return `${noun}${names.length === 1 ? '' : 's'} ${names.slice(0, namesShownMax).join(', ')}${more}`;
}
