// Asks a source cluster for the members and offsets of groups.
//
// The members are counted before the offsets are read. So the offsets of a group without members include the last commit of each member.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { Connection } from '../../../../client/connection.ts';
import { ApiError, type KafkaClientError } from '../../../../client/errors.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { clientErrorIn, type SourceCoordinators } from './source-coordinators.ts';
import { type SourceMembers, sourceMembersAt } from './source-members.ts';
import {
  committedOffsetsAt,
  type OffsetQuestion,
  type SourceOffset,
  startOffsetsAt,
} from './source-offsets.ts';

export interface GroupQuestion {
  readonly groupId: string;
  /** With this, the members are not counted. It is for a group that is listed as empty, or a caller that needs only offsets. */
  readonly knownMembers?: SourceMembers | undefined;
  /** For these topics, each partition gets an answer: an offset, -1 or an error. */
  readonly namedTopics?: readonly TopicImage[] | undefined;
}

export interface SourceGroup extends SourceMembers {
  readonly offsets: readonly SourceOffset[];
}

export interface ReadOptions {
  /** A pending offset of a transaction is an error of its partition. Otherwise the offset before it is returned. */
  readonly needsStable: boolean;
  /** The offsets of a group with members are not read. */
  readonly onlyEmpty?: boolean;
}

export type SourceAnswers = Map<string, SourceGroup | KafkaClientError>;

const lookupsInFlightMax = 8;

/** Returns a result for each group, and never rejects for an error of the source cluster. */
export async function readSourceGroups(
  source: SourceCoordinators,
  questions: readonly GroupQuestion[],
  options: ReadOptions,
): Promise<SourceAnswers> {
  const answers: SourceAnswers = new Map();
  const byBroker = new Map<number, GroupQuestion[]>();
  let silence: KafkaClientError | undefined;
  await processInParallel(questions, lookupsInFlightMax, async (question) => {
    try {
      // Each further lookup would wait for its own timeout.
      if (silence !== undefined) throw silence;
      const brokerId = await source.brokerOf(question.groupId);
      if (brokerId === undefined) answers.set(question.groupId, { members: 0, isShare: false, offsets: [] });
      else if (byBroker.has(brokerId)) byBroker.get(brokerId)!.push(question);
      else byBroker.set(brokerId, [question]);
    } catch (error) {
      answers.set(question.groupId, clientErrorIn(error));
      if (!(error instanceof ApiError)) silence = clientErrorIn(error);
    }
  });
  const askBroker = async ([brokerId, asked]: [number, GroupQuestion[]]): Promise<void> => {
    try {
      const connection = await source.cluster.node(brokerId);
      for (const [groupId, answer] of await readAt(connection, asked, options)) answers.set(groupId, answer);
    } catch (error) {
      for (const { groupId } of asked) answers.set(groupId, clientErrorIn(error));
    }
  };
  await Promise.all(Array.from(byBroker, askBroker));
  for (const [groupId, answer] of answers) if (answer instanceof Error) source.forget(groupId);
  return answers;
}

async function readAt(
  connection: Connection,
  questions: readonly GroupQuestion[],
  options: ReadOptions,
): Promise<SourceAnswers> {
  const uncounted = questions.filter(({ knownMembers }) => knownMembers === undefined);
  const counted = await sourceMembersAt(
    connection,
    uncounted.map(({ groupId }) => groupId),
  );
  const answers: SourceAnswers = new Map();
  const shares: string[] = [];
  const committing: GroupQuestion[] = [];
  for (const question of questions) {
    const group = question.knownMembers ?? counted.get(question.groupId)!;
    answers.set(question.groupId, group instanceof ApiError ? group : { ...group, offsets: [] });
    if (group instanceof ApiError || (options.onlyEmpty === true && group.members > 0)) continue;
    if (group.isShare) shares.push(question.groupId);
    else committing.push(question);
  }
  const add = (found: ReadonlyMap<string, readonly SourceOffset[] | ApiError>): void => {
    for (const [groupId, offsets] of found) {
      const group = answers.get(groupId)!;
      if (group instanceof Error) continue;
      answers.set(
        groupId,
        offsets instanceof ApiError ? offsets : { ...group, offsets: [...group.offsets, ...offsets] },
      );
    }
  };
  add(await startOffsetsAt(connection, shares));
  const everything = committing.map(({ groupId }) => ({ groupId, topics: null }));
  add(await committedOffsetsAt(connection, everything, options));
  const rest = committing.flatMap((question) => unanswered(question, answers.get(question.groupId)!));
  add(await committedOffsetsAt(connection, rest, options));
  return answers;
}

/** A partition may be missing from all offsets of a group because of a missing right, or because its first offset is pending. */
function unanswered(
  { groupId, namedTopics = [] }: GroupQuestion,
  answer: SourceGroup | KafkaClientError,
): OffsetQuestion[] {
  if (answer instanceof Error || namedTopics.length === 0) return [];
  const answered = new Set(answer.offsets.map(({ topic, partition }) => `${topic}/${partition}`));
  const topics = namedTopics
    .map(({ name, partitions }) => ({
      name,
      partitionIndexes: [...partitions.keys()].filter((partition) => !answered.has(`${name}/${partition}`)),
    }))
    .filter(({ partitionIndexes }) => partitionIndexes.length > 0);
  return topics.length === 0 ? [] : [{ groupId, topics }];
}
