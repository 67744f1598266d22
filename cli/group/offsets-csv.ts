/**
 * Reads and writes offsets as CSV, in the format of kafka-consumer-groups: `topic,partition,offset` for one group, or
 * `group,topic,partition,offset` for several groups. A spreadsheet may have added a header, or changed the separator.
 * Invariant: each row with content is used, or a note or an error names it.
 */
import { printable } from '../../common/base/printable.ts';
import type { OffsetToCommit } from '../../client/groups/group-offsets.ts';
import { CommandError } from '../terminal/failure.ts';
import { type CsvRow, csvRows } from '../../common/os/csv-rows.ts';

export interface OffsetsFile {
  readonly offsets: readonly OffsetToCommit[];
  /** Messages about rows that are not used. */
  readonly notes: readonly string[];
}

/** Positions of the columns. `group` is -1 if there is none. */
type Columns = Readonly<Record<'group' | 'topic' | 'partition' | 'offset', number>>;

/** Undefined if the row is no header. */
function headerColumns({ fields }: CsvRow): Columns | undefined {
  const names = fields.map((field) => field.toLowerCase().replaceAll(/[\s_.-]/g, ''));
  const at = (pattern: RegExp): number => names.findIndex((name) => pattern.test(name));
  const topic = at(/^topic(name)?$/);
  const partition = at(/^partition(id)?$/);
  const offset = names.includes('newoffset') ? names.indexOf('newoffset') : names.indexOf('offset');
  return Math.min(topic, partition, offset) < 0
    ? undefined
    : { group: at(/group/), topic, partition, offset };
}

const positionalColumns = ({ fields: { length } }: CsvRow): Columns | undefined =>
  length === 3 || length === 4
    ? { group: length - 4, topic: length - 3, partition: length - 2, offset: length - 1 }
    : undefined;

/** pandas writes 5.0. But 5.000 may mean five thousand. */
const isWhole = (text: string): boolean => /^\d+(\.00?)?$/.test(text) && Number.isSafeInteger(Number(text));

function offsetIn(row: CsvRow, columns: Columns | undefined, width: number): OffsetToCommit {
  const [topic = '', partition = '', offset = ''] =
    columns === undefined
      ? []
      : [columns.topic, columns.partition, columns.offset].map((at) => row.fields[at]);
  // A row that is wider than its header may have a number such as 1,500.
  if (topic === '' || !isWhole(partition) || !isWhole(offset) || row.fields.length > width)
    throw new CommandError(
      `line ${row.line} is not TOPIC,PARTITION,OFFSET with plain digits: ${printable(row.text)}`,
    );
  return { topic, partition: Number(partition), offset: Number(offset) };
}

/** Returns the offsets of the group. Rows without a group belong to it too. Throws CommandError with the line number. */
export function parseOffsets(text: string, groupId: string): OffsetsFile {
  const rows = csvRows(text);
  const headerAt = rows.findIndex((row) => headerColumns(row) !== undefined);
  const header = rows[headerAt];
  const named = header && headerColumns(header);
  const notes = rows
    .slice(0, Math.max(0, headerAt))
    .map(({ line }) => `line ${line} is not used: it is above the header`);
  const used = new Map<string, { readonly line: number; readonly place: OffsetToCommit }>();
  const others: { readonly line: number; readonly group: string }[] = [];
  for (const row of rows.slice(headerAt + 1)) {
    const { line, fields } = row;
    if (fields.join() === header?.fields.join()) continue;
    const columns = named ?? positionalColumns(row);
    const place = offsetIn(row, columns, header?.fields.length ?? Infinity);
    const group = columns!.group < 0 ? groupId : (fields[columns!.group] ?? '');
    if (group !== groupId) {
      others.push({ line, group });
      continue;
    }
    const name = `${place.topic}-${place.partition}`;
    const earlier = used.get(name);
    if (earlier !== undefined && earlier.place.offset !== place.offset)
      notes.push(`line ${earlier.line} is not used: line ${line} has another offset for ${printable(name)}`);
    used.set(name, { line, place });
  }
  for (const [group, [first, ...more]] of Map.groupBy(others, (other) => other.group)) {
    const lines = `line ${first!.line} ${more.length === 0 ? 'is' : `and ${more.length} more are`}`;
    notes.push(`${lines} not used: the group is "${printable(group)}"`);
  }
  if (used.size === 0)
    throw new CommandError([...notes, `the file has no offsets for group ${printable(groupId)}`].join('\n'));
  return { offsets: [...used.values()].map(({ place }) => place), notes };
}

/** The name of a topic has only letters, digits, `.`, `_` and `-`. So it needs no quotes, and cannot call a function of a spreadsheet. */
export const offsetsText = (offsets: readonly OffsetToCommit[]): string =>
  offsets.map(({ topic, partition, offset }) => `${topic},${partition},${offset}\n`).join('');
