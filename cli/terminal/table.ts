/** Formats a table. Columns are separated by two spaces, numbers are aligned to the right, and lines have no trailing spaces. */

import { printable } from '../../common/base/printable.ts';

export type Cell = string | number | bigint;

const textOf = (cell: Cell): string => printable(String(cell));

export function table(header: readonly string[], rows: readonly (readonly Cell[])[]): string {
  const widths = header.map((title, column) =>
    rows.reduce((width, row) => Math.max(width, textOf(row[column] ?? '').length), title.length),
  );
  const numeric = header.map(
    (_, column) => rows.length > 0 && rows.every((row) => ['number', 'bigint'].includes(typeof row[column])),
  );
  const lineOf = (cells: readonly Cell[]): string =>
    cells
      .map((cell, column) => {
        const width = widths[column] ?? 0;
        return numeric[column] === true ? textOf(cell).padStart(width) : textOf(cell).padEnd(width);
      })
      .join('  ')
      .trimEnd();
  return [header, ...rows].map((cells) => `${lineOf(cells)}\n`).join('');
}
