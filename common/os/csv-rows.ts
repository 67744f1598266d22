/** Splits CSV into rows. A spreadsheet separates fields with a comma, a semicolon or a tab, depending on its language. */

export interface CsvRow {
  /** Number of its first line, from 1. */
  readonly line: number;
  readonly text: string;
  /** Without empty fields at the end. */
  readonly fields: readonly string[];
}

/** A field in quotes can contain the separator, line feeds, and quotes that are doubled. */
function split(text: string, separator: string): CsvRow[] {
  const field = new RegExp(`(?: *"((?:[^"]|"")*)" *|([^${separator}\\n]*))(${separator}|\\n|$)`, 'g');
  const rows: CsvRow[] = [];
  let fields: string[] = [];
  let line = 1;
  let start = 0;
  for (const { 0: whole, 1: quoted, 2: plain = '', 3: end, index } of text.matchAll(field)) {
    fields.push(quoted?.replaceAll('""', '"') ?? plain.trim());
    if (end === separator) continue;
    const rowText = text.slice(start, index + whole.length);
    while (fields.at(-1) === '') fields.pop();
    if (fields.length > 0) rows.push({ line, text: rowText.trim(), fields });
    line += rowText.split('\n').length - 1;
    start += rowText.length;
    fields = [];
  }
  return rows;
}

/** Returns the rows with content. The separator is the one that gives most rows at least `fieldsMin` fields. */
export function csvRows(text: string, fieldsMin = 3): readonly CsvRow[] {
  const wideRows = (rows: readonly CsvRow[]): number =>
    rows.filter(({ fields }) => fields.length >= fieldsMin).length;
  // Excel reads the separator from such a first line.
  const body = text.replace(/^sep=.$/im, (hint, at: number) => (at === 0 ? '' : hint));
  return [',', ';', '\t']
    .map((separator) => split(body, separator))
    .reduce((best, rows) => (wideRows(rows) > wideRows(best) ? rows : best));
}
