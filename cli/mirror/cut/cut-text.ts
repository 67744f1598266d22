/** The plan and the result of `caudal mirror start` and `recover`, as text. */
import type { AffectedGroups } from '../../../client/admin/cuts/affected-groups.ts';
import type { CutOrder, MirrorCutPlan } from '../../../client/admin/cuts/mirror-cuts.ts';
import type { RecordRemoval } from '../../../client/admin/cuts/removed-records.ts';
import { printable } from '../../../common/base/printable.ts';
import { keptAdvice } from '../../kept/period.ts';
import { remarksBlock } from '../remarks.ts';
import { commandText, counted, someOf, topicsText } from '../words.ts';

export interface CutOutcome extends Pick<CutOrder, 'name' | 'purpose'> {
  /** The names and patterns that `start` adds to the mirror. */
  readonly added: readonly string[];
  readonly plan: MirrorCutPlan;
  readonly removals: readonly RecordRemoval[];
  readonly groups?: readonly AffectedGroups[];
  /** The files of the export. */
  readonly files: readonly string[];
  /** For how long the cluster keeps the removed records. Undefined if it does not. */
  readonly keptFor?: string | undefined;
}

const linesMax = 20;

export const recordCountOf = (removals: readonly RecordRemoval[]): number =>
  removals.reduce((sum, { recordCount }) => sum + recordCount, 0);

/** Returns nothing for a partition that keeps all its records. */
function linesOf(removal: RecordRemoval): string[] {
  const { topic, partition, kind, offset, recordCount, startOffset, sourceStartOffset, tornTransactions } =
    removal;
  const records = counted(recordCount, 'record');
  const keptEnd = Math.min(offset, sourceStartOffset);
  const expiredEnd = removal.retainedOffset < 0 ? keptEnd : Math.min(keptEnd, removal.retainedOffset);
  const tornOffset = tornTransactions.reduce((lowest, one) => Math.min(lowest, one.firstOffset), offset);
  const effects = [
    kind === 'replace' && `loses ${records} that the source cluster lacks; a new topic replaces it`,
    kind !== 'replace' && recordCount > 0 && `loses ${records} at a cut at offset ${offset}`,
    recordCount > 0 &&
      tornTransactions.length > 0 &&
      `some are below the cut, from offset ${tornOffset} on, in transactions that the source cluster has aborted`,
    kind === 'copy-again' && 'is copied again from its start',
    recordCount > 0 &&
      expiredEnd < keptEnd &&
      `that count includes those below offset ${keptEnd}, where the source partition begins`,
    startOffset < expiredEnd &&
      `deletes the expired offsets below ${expiredEnd} without an export, as the source cluster has done`,
  ].filter((effect) => effect !== false);
  return effects.length === 0 ? [] : [`  ${topic}-${partition}: ${effects.join('; ')}\n`];
}

const groupsLine = ({ topic, groupIds }: AffectedGroups, isWide: boolean): string =>
  (groupIds === null
    ? `All groups of ${topic} lose their offsets in it. A coordinator is away, so they cannot be listed. `
    : `These groups lose their offsets in ${topic}: ${printable(someOf(groupIds, isWide))}. `) +
  'A group that the source cluster lacks then starts where its auto.offset.reset says.\n';

const readersLine =
  'A reader without a group, such as a Spark or Flink job, skips records if it is beyond a cut and beyond the offset gap of the failover. Stop such a reader, and move it back to the cut.\n';

const keptLine = (keptFor: string | undefined): string =>
  keptFor === undefined
    ? ''
    : `The cluster keeps the removed records for ${keptFor}, unless a disk gets full. ${keptAdvice}\n`;

export function planText(
  { name, purpose, plan, removals, keptFor, groups = [] }: CutOutcome,
  isWide: boolean,
): string {
  const lines = removals.flatMap(linesOf);
  const shown = isWide ? lines : lines.slice(0, linesMax);
  const more = lines.length - shown.length;
  const count = recordCountOf(removals);
  return [
    `The ${purpose} of mirror ${name} has ${topicsText(plan.topics, isWide)}.\n`,
    purpose === 'failback' ? 'They will refuse writes, and follow the source cluster.\n' : '',
    count === 0 ? 'No record is cut.\n' : `It removes ${counted(count, 'record')} from this cluster:\n`,
    ...shown,
    more > 0 ? `  and ${counted(more, 'more partition')}; -o wide shows all\n` : '',
    keptLine(count > 0 ? keptFor : undefined),
    count > 0 ? readersLine : '',
    ...groups.map((one) => groupsLine(one, isWide)),
    remarksBlock('These selected topics stay writable here, and are not exported:', plan.warnings, {
      isWide,
    }),
    plan.notes.length > 0 ? 'Access:\n' : '',
    ...plan.notes.map((note) => `  ${printable(note)}\n`),
  ].join('');
}

export function resultText(
  { name, purpose, added, plan, removals, files }: CutOutcome,
  { dryRun, isWide }: { readonly dryRun: boolean; readonly isWide: boolean },
): string {
  if (plan.topics.length === 0) {
    if (added.length > 0)
      return `${dryRun ? 'Would start' : 'Started'} mirror ${name} for ${someOf(added, isWide)}.\n`;
    return purpose === 'recovery'
      ? `No partition of mirror ${name} has failed.\n`
      : `Mirror ${name} has no topic to fail back. To add new topics, give --topic.\n`;
  }
  const records = counted(recordCountOf(removals), 'record');
  return [
    files.length > 0 ? `Exported ${records} to ${someOf(files, isWide)}.\n` : '',
    `Removed ${records}. The mirror copies ${topicsText(plan.topics, isWide)}. See ${commandText('describe', printable(name))}.\n`,
  ].join('');
}
