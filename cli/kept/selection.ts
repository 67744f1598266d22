/** Selects kept records by the options that all commands of `caudal kept` share, and reports the places that could not be searched. */
import type { Cluster } from '../../client/cluster.ts';
import type { KeptReader } from '../../client/kept/kept-export.ts';
import { type KeptGap, type KeptListing, listKept } from '../../client/kept/kept-list.ts';
import { replacedTopicGaps } from '../../client/kept/replaced-topics.ts';
import { describeKeptRecordsApi } from '../../common/protocol/generated/describe-kept-records.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';

export interface KeptFilter {
  readonly partition?: readonly number[];
  readonly reason?: readonly string[];
  readonly since?: number;
  readonly id?: string;
}

export async function selectKept(
  cluster: Cluster,
  topic: string | undefined,
  filter: KeptFilter,
): Promise<KeptListing> {
  const { partition, reason, since = 0, id } = filter;
  // Without this request, a wrong address would be retried until the timeout.
  const connection = await cluster.any();
  const wantsReplaced = reason?.includes('topic-replaced') ?? true;
  const replaced = wantsReplaced ? await replacedTopicGaps(connection, { ...filter, topic }) : [];
  const listing = await listKept(cluster, { topic });
  if (listing.brokersAnswered === 0 && !connection.serves(describeKeptRecordsApi))
    throw new CommandError(
      'this cluster cannot list kept records, because it is not Caudal 0.3.0 or later; `caudal restore list` reads its bucket',
    );
  const entries = listing.entries.filter(
    (entry) =>
      (partition?.includes(entry.partition) ?? true) &&
      (reason?.includes(entry.reason) ?? true) &&
      entry.keptAtMs >= since &&
      entry.topicId === (id ?? entry.topicId),
  );
  // A misspelled filter must not look like a topic that keeps nothing.
  if (entries.length === 0 && listing.entries.length > 0)
    printMessage('the options select none of the kept records; `caudal kept list` shows all');
  return { ...listing, entries, gaps: [...listing.gaps, ...replaced] };
}

/** Throws CommandError. Records of different topics must not mix in one export. */
export function requireOneTopic(topic: string, { entries, gaps }: KeptListing): void {
  const ids = [...new Set(entries.map(({ topicId }) => topicId))];
  if (ids.length > 1)
    throw new CommandError(
      `several topics had the name ${topic}, so choose one: ${ids.map((id) => `--id=${id}`).join(', ')}`,
    );
  if (ids.length === 1) return;
  failIfIncomplete(gaps, `no kept records of ${topic} were found, but these places may have some`);
  throw new CommandError(`there are no such kept records of ${topic}; see \`caudal kept list\``);
}

export const printGap = ({ place, problem }: KeptGap): void => printMessage(`${place}: ${problem}`);

/** Names each gap, and then throws CommandError with `message`. */
export function failIfIncomplete(gaps: readonly KeptGap[], message: string): void {
  for (const gap of gaps) printGap(gap);
  if (gaps.length > 0) throw new CommandError(message);
}

export async function keptReader(cluster: Cluster): Promise<KeptReader> {
  const { nodeCrc32c } = await import('../../common/os/checksum.ts');
  const { nodeCompression } = await import('../../common/os/compression.ts');
  return { cluster, crc32c: nodeCrc32c, compression: nodeCompression };
}
