// Copies the offsets of some groups once: reads them from the source cluster, finds the local ends, and stores them.

import type { KafkaClientError } from '../../../../client/errors.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { MirrorFailure } from '../../../../common/protocol/mirror/mirror-problem.ts';
import type { OffsetToCopy } from '../../../core/group/mirrored/offset-copy.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { findLocalEnds, type LocalEndDependencies, type LocalEnds } from './local-ends.ts';
import type { CopyPass, OffsetStore } from './offset-store.ts';
import type { SourceCoordinators } from './source-coordinators.ts';
import { type GroupQuestion, type ReadOptions, readSourceGroups, type SourceGroup } from './source-groups.ts';
import type { SourceOffset } from './source-offsets.ts';

export interface CopierDependencies extends LocalEndDependencies {
  readonly store: OffsetStore;
}

export interface CopyOrder extends ReadOptions {
  readonly questions: readonly GroupQuestion[];
  /** The topics whose offsets are copied, by name. */
  readonly topics: ReadonlyMap<string, TopicImage>;
}

/** An offset of the source cluster that the copy of the records has not reached. */
export interface UnreachedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly endOffset: number;
}

export interface GroupCopy {
  readonly sourceMembers: number;
  /** Those of the ordered topics in which the group has offsets in the source cluster. */
  readonly topics: readonly string[];
  readonly hasChanged: boolean;
  readonly unreached: readonly UnreachedOffset[];
  /** Why some offsets are not copied. Undefined if all are committed. */
  readonly obstacle: string | undefined;
}

export type GroupCopies = Map<string, GroupCopy | KafkaClientError>;

/** Groups in one request, and in one turn of the event loop. */
const groupsPerCopy = 200;

/** Splits groups into the portions that `copyGroups` takes. */
export function* chunksOf<Item>(items: readonly Item[]): Generator<Item[]> {
  for (let from = 0; from < items.length; from += groupsPerCopy)
    yield items.slice(from, from + groupsPerCopy);
}

/** After these failures, an offset of the source cluster names another record than the same offset here. */
const otherHistory: ReadonlySet<string> = new Set<MirrorFailure>([
  'topic-recreated',
  'source-truncated',
  'diverged',
]);

/** Takes at most `groupsPerCopy` groups, and returns a result for each. */
export function copyGroups(
  dependencies: CopierDependencies,
  source: SourceCoordinators,
  order: CopyOrder,
): Promise<GroupCopies> {
  return dependencies.store.inPass(async (pass) => {
    const answers = await readSourceGroups(source, order.questions, order);
    const places = [...answers.values()].flatMap((answer) =>
      (answer instanceof Error ? [] : answer.offsets).flatMap(({ topic, partition }) => {
        const topicId = order.topics.get(topic)?.id;
        return topicId === undefined ? [] : [{ topicId, partition }];
      }),
    );
    const endOf = await findLocalEnds(dependencies, places);
    const copies: GroupCopies = new Map();
    await Promise.all(
      Array.from(answers, async ([groupId, answer]) => {
        const copy =
          answer instanceof Error
            ? answer
            : await storeGroup(dependencies, { pass, order, endOf }, groupId, answer);
        copies.set(groupId, copy);
      }),
    );
    return copies;
  });
}

interface CopyFacts {
  readonly pass: CopyPass;
  readonly order: CopyOrder;
  readonly endOf: LocalEnds;
}

async function storeGroup(
  { store, image }: CopierDependencies,
  { pass, order, endOf }: CopyFacts,
  groupId: string,
  group: SourceGroup,
): Promise<GroupCopy | KafkaClientError> {
  const offsets: OffsetToCopy[] = [];
  const unreached: UnreachedOffset[] = [];
  const names = new Map<TopicId, string>();
  let obstacle: string | undefined;
  let failure: KafkaClientError | undefined;
  for (const source of group.offsets) {
    const { partition, error } = source;
    const topicId = order.topics.get(source.topic)?.id;
    const topic = topicId && image().topics.visibleById.get(topicId);
    if (topic === undefined || otherHistory.has(topic.mirror?.partitions[partition]?.failure ?? '')) continue;
    if (source.offset >= 0 || error !== undefined) names.set(topic.id, topic.name);
    const endOffset = endOf({ topicId: topic.id, partition });
    if (error?.code === errorCode.UNSTABLE_OFFSET_COMMIT)
      obstacle = `A transaction in the source cluster has a pending offset for ${placeOf(source)}.`;
    else if (error !== undefined) failure = error;
    else if (endOffset !== undefined) offsets.push({ topicId: topic.id, partition, endOffset, source });
    else if (source.offset < 0) continue;
    else if (topic.partitions[partition] === undefined)
      unreached.push({ topic: topic.name, partition, offset: Number(source.offset), endOffset: 0 });
    else obstacle = `The end of ${placeOf(source)} is not known yet in this cluster.`;
  }
  const stored = await (group.isShare
    ? store.storeShared(pass, groupId, offsets)
    : store.storeCommitted(pass, groupId, offsets));
  for (const { topicId, partition, source, endOffset } of stored.capped)
    unreached.push({ topic: names.get(topicId)!, partition, offset: Number(source.offset), endOffset });
  return (
    failure ?? {
      sourceMembers: group.members,
      topics: [...names.values()].sort(),
      hasChanged: stored.hasChanged,
      unreached,
      obstacle: obstacle ?? stored.obstacle,
    }
  );
}

const placeOf = ({ topic, partition }: SourceOffset): string => `${topic}-${partition}`;
