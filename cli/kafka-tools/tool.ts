/** The interface of a translated tool, and its output. */
import { printable } from '../../common/base/printable.ts';
import type { Flags, FlagTable } from './flags.ts';

export interface KafkaTool extends FlagTable {
  readonly summary: string;
  /** True if the tool reads `Flags.words`. The others ignore them, like Kafka's. */
  readonly hasWords?: boolean;
  /** Returns the exit code. An operating error ends the tool with 1. */
  run(flags: Flags): Promise<number>;
}

/** Prints a line to stdout. Control characters are escaped, because clients choose names and values. */
export function printLine(text = ''): void {
  process.stdout.write(`${printable(text)}\n`);
}

export function printErrorLine(text: string): void {
  process.stderr.write(`${printable(text)}\n`);
}

export type ToolRow = readonly (string | number | null)[];

/** Prints a table. Each cell is filled with spaces to the width of its column. */
export function printRows(widths: readonly number[], rows: readonly ToolRow[]): void {
  for (const row of rows) printLine(row.map((cell, at) => String(cell).padEnd(widths[at] ?? 0)).join(' '));
}
