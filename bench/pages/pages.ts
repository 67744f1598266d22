/**
 * Generates all files that show stored figures: docs/internals/benchmarks.md, docs/operate/performance.md with its charts, the README,
 * and an example in docs/operate/production.md.
 *
 * Invariant: each word that says which product leads is computed from the figures, or is checked against them.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { leaderOf, markdownTable, processorOf } from '../figures.ts';
import { type StoredResults, committedSides, reportOf, shownResults } from '../kept-results.ts';
import { withBlocks } from './blocks.ts';
import { alternativeText, drawChart } from './chart.ts';
import { charts, citedLeads, headlines, kafkaLeads, sickHeadlines, tables } from './selection.ts';
import { sizingExample } from './sizing.ts';
import {
  type Figures,
  figureOf,
  figuresOf,
  figureTable,
  headlineTable,
  leadList,
  shortTable,
} from './tables.ts';

const root = join(import.meta.dirname, '../..');

/** Throws if the figures contradict a list or a sentence that is written by hand. */
function checkLeads(figures: Figures): void {
  const problems: string[] = [];
  const listed = kafkaLeads.map(({ key }) => ({ key, leader: 'theirs', page: 'kafkaLeads' }));
  for (const { key, leader, page } of [...listed, ...citedLeads]) {
    if (leaderOf(figureOf(figures, key).result) !== leader)
      problems.push(`${leader === 'ours' ? 'Caudal' : 'Kafka'} no longer leads in ${key}: change ${page}`);
  }
  const listedRows = new Set(kafkaLeads.map(({ key }) => figureOf(figures, key).result.measure.row));
  for (const [key, { result }] of figures) {
    if (leaderOf(result) === 'theirs' && !listedRows.has(result.measure.row)) {
      problems.push(`Kafka leads in ${key} (row ${result.measure.row}): add it to kafkaLeads`);
    }
  }
  if (problems.length > 0) {
    throw new Error(`the figures contradict bench/pages/selection.ts:\n${problems.join('\n')}`);
  }
}

function machineTable({ machines, results }: StoredResults): string {
  const rows = [...new Set(results.map(({ processor }) => processor))].map((processor) => [
    processorOf({ processor }),
    machines[processor]?.join('; ') ?? 'Only the processor was recorded',
  ]);
  return markdownTable(['Machine', 'Details'], rows);
}

function userBlocks(kept: StoredResults, figures: Figures): Record<string, string> {
  const blocks: Record<string, string> = {
    machines: machineTable(kept),
    'kafka-leads': leadList(figures, kafkaLeads),
  };
  for (const [name, lines] of Object.entries(tables)) blocks[name] = figureTable(figures, lines);
  for (const [name, chart] of Object.entries(charts)) {
    blocks[name] = `![${alternativeText(figures, chart)}](../images/${name}.svg)`;
  }
  return blocks;
}

/** The content that each file must have, by its path in the repository. */
export async function generatedFiles(kept: StoredResults): Promise<Map<string, string>> {
  const figures = figuresOf(shownResults(kept));
  checkLeads(figures);
  const pages = {
    'README.md': {
      headlines: headlineTable(figures, headlines),
      'sick-broker': shortTable(figures, sickHeadlines, 'One of three brokers is sick'),
    },
    'docs/operate/production.md': { sizing: sizingExample(figures) },
    'docs/operate/performance.md': userBlocks(kept, figures),
    'docs/internals/benchmarks.md': { results: reportOf(committedSides, kept) },
  };
  const files = new Map<string, string>();
  for (const [path, blocks] of Object.entries(pages)) {
    files.set(path, withBlocks(path, await readFile(join(root, path), 'utf8'), blocks));
  }
  for (const [name, chart] of Object.entries(charts)) {
    files.set(`docs/images/${name}.svg`, drawChart(figures, chart));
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
