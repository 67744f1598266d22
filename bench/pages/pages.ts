/**
 * Generates all files that show stored figures: docs/internals/benchmarks.md, docs/operate/performance.md, the README,
 * and the sizing in docs/operate/production.md.
 *
 * Invariant: each word that says which product leads is computed from the figures, or is checked against them.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { leaderOf } from '../figures.ts';
import { type StoredResults, committedSides, reportOf, shownResults } from '../kept-results.ts';
import { rowsOf } from '../report.ts';
import { withBlocks } from './blocks.ts';
import { citedLeads, headlines, tables } from './selection.ts';
import { sizingExample, sizingTable } from './sizing.ts';
import { type Figures, figureOf, figuresOf, figureTable, headlineTable, kafkaLeadList } from './tables.ts';

const root = join(import.meta.dirname, '../..');

/** Throws if the figures contradict a sentence that is written by hand. */
function checkLeads(figures: Figures): void {
  for (const { key, text } of citedLeads) {
    if (leaderOf(figureOf(figures, key).result) !== 'ours')
      throw new Error(`Caudal no longer leads in ${key}: change ${text}`);
  }
}

/** For example "commit a, but rows 5, 6 at commit b". */
function commitsOf({ results }: StoredResults): string {
  const byCommit = [...Map.groupBy(results, ({ commit }) => commit)];
  const [usual, ...others] = byCommit.toSorted(([, a], [, b]) => b.length - a.length);
  const exceptions = others.map(([commit, ofCommit]) => {
    const rows = [...new Set(ofCommit.flatMap(rowsOf))].toSorted((a, b) => a - b);
    return `${rows.length === 1 ? 'row' : 'rows'} ${rows.join(', ')} at commit ${commit}`;
  });
  return `commit ${usual![0]}${others.length === 0 ? '' : `, but ${exceptions.join(', and ')}`}`;
}

function userBlocks(kept: StoredResults, figures: Figures): Record<string, string> {
  const blocks: Record<string, string> = {
    machine: `${kept.machine.join('; ')}; Caudal at ${commitsOf(kept)}.`,
    'kafka-leads': kafkaLeadList(shownResults(kept)),
  };
  for (const [name, lines] of Object.entries(tables)) blocks[name] = figureTable(figures, lines);
  return blocks;
}

/** The content that each file must have, by its path in the repository. */
export async function generatedFiles(kept: StoredResults): Promise<Map<string, string>> {
  const figures = figuresOf(shownResults(kept));
  checkLeads(figures);
  const pages = {
    'README.md': { headlines: headlineTable(figures, headlines) },
    'docs/operate/production.md': { sizing: sizingTable(figures), 'sizing-example': sizingExample(figures) },
    'docs/operate/performance.md': userBlocks(kept, figures),
    'docs/internals/benchmarks.md': { results: reportOf(committedSides, kept) },
  };
  const files = new Map<string, string>();
  for (const [path, blocks] of Object.entries(pages)) {
    files.set(path, withBlocks(path, await readFile(join(root, path), 'utf8'), blocks));
  }
  return files;
}

/** The paths of the files that are missing or do not show these results. */
export async function staleFiles(kept: StoredResults): Promise<string[]> {
  const stale: string[] = [];
  for (const [path, content] of await generatedFiles(kept)) {
    const present = await readFile(join(root, path), 'utf8').catch(() => undefined);
    if (present !== content) stale.push(path);
  }
  return stale;
}

export async function writePages(kept: StoredResults): Promise<void> {
  for (const [path, content] of await generatedFiles(kept)) await writeFile(join(root, path), content);
}
