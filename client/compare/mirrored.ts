/** Finds what a mirror of NEW copies from OLD. Its topics and groups differ from their source on purpose in some ways, which are only notes. */
import { describeConfigs } from '../admin/configs.ts';
import { hasLeftMirror, mirrorsIfAny, type MirrorView } from '../admin/mirrors.ts';
import { KafkaClientError } from '../errors.ts';
import type { Comparison, MirroredTopicFacts } from './sides.ts';

/** If `read` fails, the result is empty. That makes the comparison stricter, so it is only a note. */
async function orNone<T>({ findings }: Comparison, subject: string, read: () => Promise<T[]>): Promise<T[]> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    const message = `they could not be described, so the effects of a move may appear as differences: ${error.message}`;
    findings.add({ kind: 'note', area: 'clusters', subject, message });
    return [];
  }
}

function mirrorsOfOld(comparison: Comparison, includesPartitions: boolean): Promise<MirrorView[]> {
  const { OLD, NEW } = comparison.clusters;
  return orNone(comparison, 'mirrors of NEW', async () => {
    const mirrors = await NEW.retry(() => mirrorsIfAny(NEW, { includesPartitions }));
    if (mirrors.length === 0) return [];
    const { clusterId } = await OLD.retry(() => OLD.metadata([]));
    return mirrors.filter(({ sourceClusterId }) => sourceClusterId === clusterId);
  });
}

export async function mirroredTopicsOf(comparison: Comparison): Promise<Map<string, MirroredTopicFacts>> {
  const mirrors = await mirrorsOfOld(comparison, true);
  return new Map(
    mirrors
      .flatMap(({ topics }) => topics)
      .map((topic) => {
        const resets = topic.partitions.flatMap(({ partition, resetOffset }) =>
          resetOffset === null ? [] : [[partition, resetOffset] as const],
        );
        return [topic.name, { hasLeft: hasLeftMirror(topic), resetOffsets: new Map(resets) }];
      }),
  );
}

const hasMirror = ({ mirroredTopics }: Comparison): boolean => (mirroredTopics?.size ?? 0) > 0;

/** Returns the states by group. It describes the mirrors again, because groups can move during a long comparison of records. */
export async function groupStatesOf(comparison: Comparison): Promise<Map<string, string>> {
  const mirrors = hasMirror(comparison) ? await mirrorsOfOld(comparison, false) : [];
  return new Map(mirrors.flatMap(({ groups }) => groups).map(({ groupId, state }) => [groupId, state]));
}

/** Returns the super users of a NEW that mirrors OLD. It needs them before any user is imported, so OLD usually lacks them. */
export async function ownAdministratorsOf(comparison: Comparison): Promise<string[]> {
  if (!hasMirror(comparison)) return [];
  const { NEW } = comparison.clusters;
  return orNone(comparison, 'super users of NEW', () =>
    NEW.retry(async () => {
      const ids = (await NEW.metadata([])).brokers.slice(0, 1).map(({ nodeId }) => String(nodeId));
      const found = await describeConfigs(NEW, 'broker', ids, { keys: ['super.users'], rejectsErrors: true });
      const principals = [...found.values()].flat().flatMap(({ value }) => value?.split(';') ?? []);
      return principals.flatMap((principal) => /^User:(.+)$/.exec(principal.trim())?.[1] ?? []);
    }),
  );
}
