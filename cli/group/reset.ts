/** `caudal group reset`: prints the new offsets, and commits them with --execute. Groups with members are rejected. */
import { buffer } from 'node:stream/consumers';

import { printable } from '../../common/base/printable.ts';
import { decodeText } from '../../common/base/text-decoding.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { commitOffsets, committedOffsets } from '../../client/groups/group-offsets.ts';
import { timeText } from '../commands/time.ts';
import { CommandError, explain, printMessage, UsageError } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { findGroup, rejectGroupWithMembers } from './live-members.ts';
import { offsetsText, parseOffsets } from './offsets-csv.ts';
import type { ResetPosition } from './reset-position.ts';
import { type ChosenTopic, type Plan, type PlannedOffset, ResetPlanner } from './reset-plan.ts';
import { TopicLogs } from './topic-logs.ts';

export interface GroupResetOptions {
  readonly to?: ResetPosition;
  readonly fromFile?: string;
  readonly topic?: readonly ChosenTopic[];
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
  const group = await findGroup(cluster, groupId);
  if (group !== undefined) rejectGroupWithMembers(group, 'reset');
  const { offsets, notes } = await planOf(cluster, groupId, options);
  if (offsets.length === 0) {
    throw new CommandError(
      group === undefined
        ? `there is no group ${printable(groupId)}; --topic creates it with offsets for that topic`
        : `group ${printable(groupId)} has no committed offsets; choose topics with --topic`,
    );
  }
  for (const note of notes) printMessage(note);
  const errors = options.execute ? await commit(cluster, groupId, offsets) : [];
  const failed = new Set(errors.map(({ resource }) => resource));
  const done = offsets.filter(({ topic, partition }) => !failed.has(`${topic}-${partition}`));
  process.stdout.write(await textOf(groupId, done, options));
  if (errors.length > 0) throw new CommandError(errors.map((error) => explain(error)).join('\n'));
}

async function planOf(cluster: Cluster, groupId: string, options: GroupResetOptions): Promise<Plan> {
  const { fromFile, to, topic = [] } = options;
  const file = fromFile === undefined ? undefined : parseOffsets(await textIn(fromFile), groupId);
  const planner = new ResetPlanner(cluster, await committedOffsets(cluster, groupId), new TopicLogs(cluster));
  if (file === undefined) return planner.to(to!, topic);
  const { offsets, notes } = await planner.fromFile(file.offsets);
  const ignored = topic.length > 0 ? ['--topic has no effect with --from-file'] : [];
  return { offsets, notes: [...ignored, ...file.notes, ...notes] };
}

const textIn = async (file: string): Promise<string> =>
  file === '-' ? decodeText(await buffer(process.stdin)) : readTextFile(file);

async function commit(
  cluster: Cluster,
  groupId: string,
  offsets: readonly PlannedOffset[],
): Promise<ApiError[]> {
  try {
    return await commitOffsets(cluster, groupId, offsets);
  } catch (error) {
    // A member has joined since the check.
    if (error instanceof ApiError && error.code === errorCode.UNKNOWN_MEMBER_ID) {
      const now = await findGroup(cluster, groupId);
      if (now !== undefined) rejectGroupWithMembers(now, 'reset');
    }
    throw error;
  }
}

function textOf(
  groupId: string,
  offsets: readonly PlannedOffset[],
  options: GroupResetOptions,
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
      return `${table(['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'NEW-OFFSET'], rows)}\n${time}${last}\n`;
    },
  });
}
