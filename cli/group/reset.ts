/** `caudal group reset`: prints the new offsets, and commits them with --execute. Groups with members are rejected. */
import { buffer } from 'node:stream/consumers';

import { printable } from '../../common/base/printable.ts';
import { decodeText } from '../../common/base/text/text-decoding.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import {
  commitPlannedOffsets,
  type CommittedOffset,
  committedOffsets,
} from '../../client/groups/group-offsets.ts';
import { resetShareOffsets, shareOffsets } from '../../client/share/share-offsets.ts';
import { timeText } from '../commands/time.ts';
import { suggestionFor } from '../similar-names.ts';
import { CommandError, explain, printMessage, UsageError } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { findAnyGroup, rejectGroupWithMembers } from './live-members.ts';
import { offsetsText, parseOffsets } from './offsets-csv.ts';
import type { ResetPosition } from './reset-position.ts';
import { type ChosenTopic, type Plan, type PlannedOffset, ResetPlanner } from './reset-plan.ts';
import { TopicLogs } from './topic-logs.ts';

export interface GroupResetOptions {
  readonly to?: ResetPosition;
  readonly fromFile?: string;
  readonly topic?: readonly ChosenTopic[];
  /** A group that does not exist becomes a share group. */
  readonly share?: boolean;
  readonly execute: boolean;
  /** Prints the offsets as CSV. */
  readonly export: boolean;
  readonly output: OutputForm;
}

export async function resetCommand(
  cluster: Cluster,
  groupId: string,
  options: GroupResetOptions,
): Promise<void> {
  if ((options.to === undefined) === (options.fromFile === undefined)) {
    throw new UsageError('give either --to or --from-file; see `caudal group reset --help`');
  }
  const group = await findAnyGroup(cluster, groupId);
  if (options.share === true && group !== undefined && group.type !== 'share')
    throw new CommandError(`group ${printable(groupId)} is not a share group; remove --share`);
  if (group !== undefined) rejectGroupWithMembers(group, 'reset');
  const isShare = options.share === true || group?.type === 'share';
  const plan = await (isShare
    ? sharePlanOf(cluster, groupId, options)
    : planOf(cluster, groupId, await committedOffsets(cluster, groupId), options));
  const { offsets, notes } = plan;
  if (offsets.length === 0) {
    throw new CommandError(
      group === undefined
        ? `there is no group ${printable(groupId)}; --topic creates it with offsets for that topic`
        : `group ${printable(groupId)} has no committed offsets; choose topics with --topic`,
    );
  }
  for (const note of notes) printMessage(note);
  const errors = options.execute ? await commit(cluster, groupId, plan, isShare) : [];
  const failed = new Set(errors.map(({ resource }) => resource));
  const done = offsets.filter(({ topic, partition }) => !failed.has(`${topic}-${partition}`));
  const isNew = group === undefined && done.length > 0;
  const creation = isNew ? await creationText(cluster, groupId, options.execute) : '';
  process.stdout.write(await textOf(groupId, done, options, creation));
  if (errors.length > 0) throw new CommandError(errors.map((error) => explain(error)).join('\n'));
}

/** A mistyped name would look like a successful reset. */
async function creationText(cluster: Cluster, groupId: string, execute: boolean): Promise<string> {
  const fact = execute
    ? `There was no group ${printable(groupId)}, so this reset has created it`
    : `There is no group ${printable(groupId)}, so this reset would create it`;
  return `${fact}${(await suggestionFor(cluster, 'group', groupId)) || '.'}\n`;
}

/** The start offsets of a share group take the place of committed offsets. */
async function sharePlanOf(cluster: Cluster, groupId: string, options: GroupResetOptions): Promise<Plan> {
  const positions = await shareOffsets(cluster, groupId);
  const failed = positions.find(({ error }) => error !== undefined);
  if (failed !== undefined) throw failed.error!;
  const started = positions.flatMap(({ topic, partition, startOffset: offset }) =>
    offset === undefined ? [] : { topic, partition, offset, metadata: '' },
  );
  const known = new Set(positions.map(({ topic }) => topic));
  const all =
    options.to === undefined ? [] : Array.from(known, (topic) => ({ topic, partitions: undefined }));
  const { offsets, notes, shown } = await planOf(cluster, groupId, started, {
    ...options,
    topic: options.topic ?? all,
  });
  const others: string[] = [];
  for (const [topic, planned] of Map.groupBy(offsets, (one) => one.topic))
    if (!known.has(topic) && planned.length < (await cluster.route(topic)).partitions.length)
      others.push(`the other partitions of ${topic} will start at their first record`);
  return { offsets, notes: [...notes, ...others], shown };
}

async function planOf(
  cluster: Cluster,
  groupId: string,
  committed: readonly CommittedOffset[],
  options: GroupResetOptions,
): Promise<Plan> {
  const { fromFile, to, topic = [] } = options;
  const file = fromFile === undefined ? undefined : parseOffsets(await textIn(fromFile), groupId);
  const planner = new ResetPlanner(cluster, committed, new TopicLogs(cluster));
  if (file === undefined) return planner.to(to!, topic);
  const { offsets, notes, shown } = await planner.fromFile(file.offsets);
  const ignored = topic.length > 0 ? ['--topic has no effect with --from-file'] : [];
  return { offsets, notes: [...ignored, ...file.notes, ...notes], shown };
}

const textIn = async (file: string): Promise<string> =>
  file === '-' ? decodeText(await buffer(process.stdin)) : readTextFile(file);

async function commit(
  cluster: Cluster,
  groupId: string,
  { offsets, shown }: Plan,
  isShare: boolean,
): Promise<ApiError[]> {
  try {
    return await (isShare ? resetShareOffsets : commitPlannedOffsets)(cluster, groupId, offsets, shown);
  } catch (error) {
    // A member has joined since the check.
    if (
      error instanceof ApiError &&
      error.code === (isShare ? errorCode.NON_EMPTY_GROUP : errorCode.UNKNOWN_MEMBER_ID)
    ) {
      const now = await findAnyGroup(cluster, groupId);
      if (now !== undefined) rejectGroupWithMembers(now, 'reset');
    }
    throw error;
  }
}

function textOf(
  groupId: string,
  offsets: readonly PlannedOffset[],
  options: GroupResetOptions,
  creation: string,
): Promise<string> {
  const { execute, to } = options;
  if (options.export) return Promise.resolve(offsetsText(offsets));
  return render(options.output, {
    value: {
      groupId,
      executed: execute,
      partitions: offsets.map(({ topic, partition, current, offset }) => ({
        topic,
        partition,
        currentOffset: current ?? null,
        newOffset: offset,
      })),
    },
    names: () => [groupId],
    text: () => {
      const rows = offsets.map((one) => [one.topic, one.partition, one.current ?? '-', one.offset]);
      const last = execute
        ? `Reset group ${printable(groupId)}.`
        : `Would reset group ${printable(groupId)}. Add --execute to commit the offsets.`;
      const time = to?.kind === 'timestamp' ? `The time is ${timeText(to.timestampMs)} (UTC).\n` : '';
      return `${table(['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'NEW-OFFSET'], rows)}\n${creation}${time}${last}\n`;
    },
  });
}
