/**
 * Warns of what a change of the partition count does to readers that keep their own positions, such as Spark and Flink jobs. No
 * coordinator knows such a reader unless it commits, so the names come from the list of clients.
 *
 * A warning never prevents the change: a missing right or broker only makes the list incomplete.
 */
import type { ClientDescription } from '../../../common/admin-api/client-description.ts';
import { boundedLabel } from '../../../common/base/text/bounded-text.ts';
import type { Cluster } from '../../cluster.ts';
import { KafkaClientError } from '../../errors.ts';
import { describeClients } from '../clients.ts';
import { describeTopicConfigs } from '../configs.ts';
import { lastFolds } from '../folds.ts';

export interface CountChange {
  readonly name: string;
  readonly from: number;
  /** It equals `from` for the undo of a fold. */
  readonly to: number;
  /** Topic configurations that the caller will set first. They override the current ones. */
  readonly configs?: ReadonlyMap<string, string> | undefined;
}

export interface ReaderWarnings {
  /** Connected readers are first. */
  readonly readersWithoutGroup: { readonly clientId: string; readonly user: string }[];
  /** False if a broker has not listed all its clients, or the caller may not describe the cluster. */
  readonly hasAllReaders: boolean;
  /** Sentences for the user. The first one names the readers. */
  readonly effects: string[];
}

/** With these limits, the sentence fits into the status of a Topic resource. */
const namedMax = 3;
const nameLengthMax = 60;
/** A barrier can end a little after its timeout. */
const pollMarginMs = 60_000;

/** The console keeps no position, and a mirror follows each change. */
const needsWarning = ({ clientId }: ClientDescription): boolean =>
  !/^caudal-(console$|mirror-)/.test(clientId);

function orUndefined(error: unknown): undefined {
  if (!(error instanceof KafkaClientError)) throw error;
}

async function risksOf(cluster: Cluster, { name, from, to, configs }: CountChange): Promise<string[]> {
  const entries = (await describeTopicConfigs(cluster, [name]).catch(orUndefined))?.get(name);
  const config = (key: string): string =>
    configs?.get(key) ?? entries?.find((entry) => entry.name === key)?.value ?? '';
  const history = (await lastFolds(cluster, [name]).catch(orUndefined))?.get(name)?.history ?? [];
  const pollMs = Number(config('caudal.ordering.timeout.ms')) + pollMarginMs;
  return [
    to < from &&
      'A Spark job fails when the closed partitions disappear, unless it has failOnDataLoss=false.',
    to < from && 'Closed partitions stop the watermarks of a Flink job, unless it uses withIdleness.',
    to < from &&
      'If a Flink job has never read a record of a closed partition, its source needs a new uid when that partition is gone.',
    history.slice(from, to).some(({ startOffset }) => startOffset > 0) &&
      'The new partitions continue at their offsets from before a fold. A Spark job then fails, unless it has failOnDataLoss=false.',
    config('caudal.ordering') === 'strict' &&
      `A Spark job can fail while the order barrier withholds records, unless it has kafkaConsumer.pollTimeoutMs=${pollMs} or more.`,
  ].filter((risk) => risk !== false);
}

/** The client ids of one Spark job differ only at their end, so they get one name. */
const nameOf = ({ clientId }: ClientDescription): string =>
  `${boundedLabel(clientId, nameLengthMax) || '(no client id)'}${clientId.length > nameLengthMax ? '*' : ''}`;

function readersSentence(readers: readonly ClientDescription[], hasAllReaders: boolean): string {
  const all = [...new Set(readers.map(nameOf))];
  const names = all.slice(0, namedMax);
  if (all.length > namedMax) names.push(`and ${all.length - namedMax} more`);
  const gap = hasAllReaders ? '' : ' Some may be missing: caudal client list says why.';
  return `Readers without a group: ${names.join(', ') || 'none seen lately'}.${gap}`;
}

/** Undefined if these readers need no warning, as in a usual growth. */
export async function readerWarningsOf(
  cluster: Cluster,
  change: CountChange,
): Promise<ReaderWarnings | undefined> {
  const risks = await risksOf(cluster, change);
  if (risks.length === 0) return undefined;
  // Only its coordinator knows the group of a client. So this needs all clients of all brokers, and not only those of the topic.
  const listing = await describeClients(cluster, { topic: change.name }).catch(orUndefined);
  const readers = (listing?.clients ?? [])
    .filter(({ groups, reads }) => groups.length === 0 && reads.some(({ topic }) => topic === change.name))
    .filter(needsWarning)
    .sort((left, right) => Math.sign(right.connections) - Math.sign(left.connections));
  const hasAllReaders = listing !== undefined && listing.unanswered.length === 0 && listing.leftOut === 0;
  return {
    readersWithoutGroup: readers.map(({ clientId, user }) => ({ clientId, user })),
    hasAllReaders,
    effects: [readersSentence(readers, hasAllReaders), ...risks],
  };
}
