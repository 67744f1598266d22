/** Reads the prose, the headings and the tables of a Markdown page. */
import assert from 'node:assert/strict';

export const withoutCodeBlocks = (text: string): string => text.replace(/```[\s\S]*?```/g, '');

export const headingsOf = (text: string): string[] =>
  Array.from(withoutCodeBlocks(text).matchAll(/^#+ (.*)$/gm), ([, heading]) => heading!);

/** The anchors that GitHub gives to the headings of a page. */
export const anchorsOf = (text: string): string[] =>
  headingsOf(text).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

/** Returns the cells of each row, from all tables whose first column has this title. The page must have such a row. */
export function tableRowsOf(text: string, title: string): string[][] {
  const rows = text
    .split('\n\n')
    .filter((block) => block.startsWith(`| ${title} |`))
    .flatMap((table) => table.trimEnd().split('\n').slice(2));
  assert.ok(rows.length > 0, `the page has no table with the column ${title}`);
  return rows.map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}
