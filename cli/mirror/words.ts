/** Counts, lists and lags in the text about mirrors. They keep the output short for thousands of topics. */
import { printable } from '../../common/base/printable.ts';
import { isMirrorFailure } from '../../common/protocol/mirror/mirror-problem.ts';
import type { MirroredTopicView, MirrorLagView, MirrorView } from '../../client/admin/mirrors.ts';
import { durationText } from '../cluster/status-text.ts';
import { countText } from '../terminal/progress.ts';
import { shellWord } from '../terminal/shell-word.ts';

const namesMax = 5;

export const counted = (count: number, noun: string): string =>
  `${countText(count)} ${noun}${count === 1 ? '' : 's'}`;

/** Returns the first names and the number of the others, or all names with `isWide`. */
export function someOf(names: readonly string[], isWide = false): string {
  const shown = isWide ? names : names.slice(0, namesMax);
  const more = names.length - shown.length;
  return `${shown.map(printable).join(', ')}${more > 0 ? ` and ${countText(more)} more` : ''}`;
}

/** Returns a text such as `2 topics: orders, payments`. */
export const topicsText = (names: readonly string[], isWide = false): string =>
  names.length === 0 ? 'no topics' : `${counted(names.length, 'topic')}: ${someOf(names, isWide)}`;

export const commandText = (verb: string, mirror: string, flags = ''): string =>
  `\`caudal mirror ${verb} ${shellWord(mirror)}${flags === '' ? '' : ` ${flags}`}\``;

export function lagTimeText(lagMs: number | null): string {
  if (lagMs === null) return 'unknown';
  return lagMs < 1_000 ? `${lagMs}ms` : durationText(lagMs);
}

export function lagText({ lagRecords, lagMs }: MirrorLagView): string {
  const records = lagRecords === null ? 'unknown' : counted(lagRecords, 'record');
  return lagMs === null ? records : `${records}, ${lagTimeText(lagMs)}`;
}

/** The phase of a topic, for people. A failure concerns single partitions and is no phase, so JSON has it only among the problems. */
export function phaseTexts({ problems }: MirrorView): (topic: MirroredTopicView) => string {
  const failed = new Set(problems.filter(({ cause }) => isMirrorFailure(cause)).map(({ topic }) => topic));
  return ({ name, phase }) => (phase === 'copying' && failed.has(name) ? 'failed' : phase);
}
