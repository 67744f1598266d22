/** `caudal topic delete-records`: shows the offsets and the groups that have not read them, asks, and deletes exactly those offsets. */
import {
  type DeletedRange,
  deleteRecords,
  type DeletionLimit,
  PartlyDeletedError,
  planRecordDeletion,
  type RecordDeletionPlan,
  requireUnmirrored,
} from '../../client/admin/repair/record-deletion.ts';
import type { Cluster } from '../../client/cluster.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError, explain, printMessage, UsageError } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { mentionKeptRecords } from './kept-notice.ts';

export interface DeleteRecordsOptions {
  readonly before: DeletionLimit;
  readonly partition?: number;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

const rangeHeader = ['PARTITION', 'FIRST-OFFSET', 'LAST-OFFSET'];
const rangeCells = ({ partition, first, last }: DeletedRange): number[] => [partition, first, last];

function previewOf({ topic, ranges, unread }: RecordDeletionPlan): string {
  if (ranges.length === 0) return '';
  const groupRows = unread.map((one) => [one.group, ...rangeCells(one)]);
  const groups =
    unread.length === 0
      ? 'No group with an offset in this topic has unread records among them.\n'
      : `These groups have not read them:\n${table(['GROUP', ...rangeHeader], groupRows)}`;
  return `Records of topic ${topic} to delete:\n${table(rangeHeader, ranges.map(rangeCells))}\n${groups}\n`;
}

async function execute(cluster: Cluster, plan: RecordDeletionPlan): Promise<void> {
  try {
    await deleteRecords(cluster, plan, ...plan.ranges, ...plan.repeated);
  } catch (error) {
    if (!(error instanceof PartlyDeletedError)) throw error;
    const done = error.done.join(', ');
    throw new CommandError(`${explain(error.cause)}\nthe records of these partitions are deleted: ${done}`);
  }
}

export async function deleteRecordsCommand(
  cluster: Cluster,
  topic: string,
  { before, partition, yes, dryRun, output }: DeleteRecordsOptions,
): Promise<void> {
  if (
    before.kind === 'offset' &&
    partition === undefined &&
    (await cluster.route(topic)).partitions.length > 1
  )
    throw new UsageError(`topic ${topic} has several partitions, so an offset needs --partition`);
  await requireUnmirrored(cluster, topic);
  const plan = await planRecordDeletion(cluster, { topic, partition, before });
  const { ranges, unread, hasAllGroups } = plan;
  if (!hasAllGroups) printMessage('a group coordinator is away, so groups may be missing from this list');
  const preview = previewOf(plan);
  const isText = output === 'text' || output === 'wide';
  if (isText) process.stdout.write(preview);
  const deletes = !dryRun && ranges.length > 0;
  if (deletes && !yes && !(await confirmed(`${isText ? '' : preview}Delete these records for good?`)))
    throw new CommandError('nothing was deleted');
  if (!dryRun) await execute(cluster, plan);
  const result = `${deletes ? 'Deleted' : 'Would delete'} these records of topic ${topic}.\n`;
  const text = await render(output, {
    value: { name: topic, deleted: deletes, ranges, unread, hasAllGroups },
    names: () => ranges.map((range) => `${topic}-${range.partition}`),
    text: () => (ranges.length === 0 ? `Topic ${topic} has no such records.\n` : result),
  });
  process.stdout.write(text);
  if (!dryRun) await mentionKeptRecords(cluster, [topic]);
}
