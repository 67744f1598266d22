/** `kafka-consumer-groups --reset-offsets`, with the planner of `caudal group reset`. */
import { readTextFile } from '../../common/os/text-file.ts';
import type { Cluster } from '../../client/cluster.ts';
import { commitPlannedOffsets, committedOffsets } from '../../client/groups/group-offsets.ts';
import { parseDateMs } from '../commands/time.ts';
import { findGroup } from '../group/live-members.ts';
import { parseOffsets } from '../group/offsets-csv.ts';
import { type ChosenTopic, type Plan, ResetPlanner } from '../group/reset-plan.ts';
import type { ResetPosition } from '../group/reset-position.ts';
import { TopicLogs } from '../group/topic-logs.ts';
import { printMessage, UsageError } from '../terminal/failure.ts';
import { type Flags, integerOf } from './flags.ts';
import { columnWidth, printGroupError } from './group-tables.ts';
import { printErrorLine, printLine, printRows, type ToolRow } from './tool.ts';

export const resetFlags = {
  topic: 'NAME[:PARTITION,...]',
  'all-topics': '',
  'to-earliest': '',
  'to-latest': '',
  'to-current': '',
  'to-offset': 'OFFSET',
  'to-datetime': 'YYYY-MM-DDThh:mm:ss.sss',
  'by-duration': 'PnDTnHnMnS',
  'shift-by': 'COUNT',
  'from-file': 'FILE',
  'dry-run': '',
  execute: '',
  export: '',
} as const;

type ResetFlags = Flags<keyof typeof resetFlags>;

export const chosenTopics = (texts: readonly string[]): ChosenTopic[] =>
  texts.map((text) => {
    const [topic = '', numbers] = text.split(/:(.*)/);
    return {
      topic,
      partitions: numbers?.split(',').map((number) => integerOf('a partition of --topic', number)),
    };
  });

/** A time without a zone is in UTC, as in Kafka. */
function timeMsOf(text: string): number {
  try {
    const ms = text.includes('T')
      ? parseDateMs(/T.*[Z+-]/.test(text) ? text.replace(/[+-]\d\d$/, '$&:00') : `${text}Z`)
      : NaN;
    if (ms >= 0) return ms;
  } catch (error) {
    throw new UsageError(`--to-datetime: ${(error as Error).message}`);
  }
  throw new UsageError('--to-datetime takes a time such as 2030-01-31T12:00:00.000');
}

function durationMsOf(text: string): number {
  const amounts = /^P(?=.*\d)(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i.exec(text);
  if (amounts === null) throw new UsageError('--by-duration takes a duration such as PT30M or P1DT12H');
  return Math.round(
    [86_400_000, 3_600_000, 60_000, 1_000].reduce(
      (sum, unitMs, at) => sum + unitMs * Number(amounts[at + 1] ?? 0),
      0,
    ),
  );
}

const positions = {
  'to-earliest': () => ({ kind: 'start' }),
  'to-latest': () => ({ kind: 'end' }),
  'to-current': () => ({ kind: 'current' }),
  'to-offset': (text) => ({ kind: 'offset', offset: integerOf('--to-offset', text) }),
  'shift-by': (text) => ({ kind: 'shift', by: integerOf('--shift-by', text) }),
  'to-datetime': (text) => ({ kind: 'timestamp', timestampMs: timeMsOf(text) }),
  'by-duration': (text) => ({ kind: 'timestamp', timestampMs: Math.max(0, Date.now() - durationMsOf(text)) }),
} as const satisfies Record<string, (text: string) => ResetPosition>;

function planning(flags: ResetFlags): (planner: ResetPlanner, groupId: string) => Promise<Plan> {
  const name = flags.action([...(Object.keys(positions) as (keyof typeof positions)[]), 'from-file']);
  if (name === 'from-file') {
    const text = readTextFile(flags.required(name));
    return async (planner, groupId) => {
      const file = parseOffsets(text, groupId);
      const plan = await planner.fromFile(file.offsets);
      return { ...plan, notes: [...file.notes, ...plan.notes] };
    };
  }
  if (flags.choice(['all-topics', 'topic']) === undefined)
    throw new UsageError('One of the reset scopes should be defined: --all-topics, --topic.');
  const position = positions[name](flags.required(name));
  const topics = chosenTopics(flags.all('topic'));
  return (planner) => planner.to(position, topics);
}

/** A group id is chosen by a client, so it may need quotes. */
const csvCell = (cell: ToolRow[number]): string =>
  /[",]/.test(String(cell)) ? `"${String(cell).replaceAll('"', '""')}"` : String(cell);

/**
 * The lines of `--export`, with the group only if several were asked for. Kafka's `--from-file` takes each character as part of the name,
 * so a group id that looks like a formula cannot be escaped. It gets a warning. The name of a topic cannot call a function.
 */
export function exportedOffsets(
  rows: readonly ToolRow[],
  hasGroups: boolean,
): { readonly lines: readonly string[]; readonly warnings: readonly string[] } {
  const groups = new Set(hasGroups ? rows.map(([group]) => String(group)) : []);
  return {
    lines: rows.map((row) =>
      row
        .slice(hasGroups ? 0 : 1)
        .map(csvCell)
        .join(','),
    ),
    warnings: [...groups]
      // A spreadsheet may also begin a cell after a semicolon or a tab.
      .filter((group) => /(^|[;\t])[\s"]*[=+@-]/.test(group))
      .map(
        (group) =>
          `WARN: A spreadsheet may run the group id '${group}' as a formula. Import the file as text.`,
      ),
  };
}

/** Checks the flags. Returns the function that resets groups. */
export function offsetReset(
  flags: ResetFlags,
): (cluster: Cluster, groupIds: readonly string[]) => Promise<void> {
  const plan = planning(flags);
  const mode = flags.choice(['execute', 'dry-run']);
  if (mode === undefined)
    printErrorLine('WARN: No action will be performed as the --execute option is missing.');
  return async (cluster, groupIds) => {
    const logs = new TopicLogs(cluster);
    const rows: ToolRow[] = [];
    for (const groupId of groupIds) {
      const state = (await findGroup(cluster, groupId))?.state ?? 'Empty';
      if (state !== 'Empty') {
        printGroupError(
          `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
        );
        continue;
      }
      const { offsets, notes, shown } = await plan(
        new ResetPlanner(cluster, await committedOffsets(cluster, groupId), logs),
        groupId,
      );
      for (const note of notes) printMessage(note);
      if (mode === 'execute' && offsets.length > 0)
        for (const error of await commitPlannedOffsets(cluster, groupId, offsets, shown)) throw error;
      for (const { topic, partition, offset } of offsets) rows.push([groupId, topic, partition, offset]);
    }
    if (flags.has('export')) {
      const { lines, warnings } = exportedOffsets(rows, groupIds.length > 1);
      for (const warning of warnings) printErrorLine(warning);
      for (const line of lines) printLine(line);
      printLine();
      return;
    }
    printLine();
    if (groupIds.length > 0)
      printRows(
        [columnWidth(rows, 0), columnWidth(rows, 1), 10],
        [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows],
      );
  };
}
