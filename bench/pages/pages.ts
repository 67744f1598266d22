/**
 * Generates all files that show stored figures: docs/internals/benchmarks.md, docs/operate/performance.md with its charts, the README, and
 * an example in docs/operate/production.md.
 *
 * Invariant: each word that says which product leads is computed from the figures, or is checked against them.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type StoredResults, committedSides, reportOf, shownResults } from '../kept-results.ts';
import type { ExperimentResult } from '../pair-runner.ts';
import { mirrorPeer } from '../rows/mirror.ts';
import { withBlocks } from './blocks.ts';
import { alternativeText, drawChart } from './chart.ts';
import { type Figures, amount, comparison, figuresOf, leaderOf, mediansOf } from './figures.ts';
import { type Line, charts, citedLeads, headlines, kafkaLeads, mirrorTables, tables } from './selection.ts';
import { sizingExample } from './sizing.ts';

const root = join(import.meta.dirname, '../..');

function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

/** The conditions that differ between the results of one page. */
function conditionsOf({ processor, warmUpRuns }: ExperimentResult): string {
  return `Processor: ${processor}.${warmUpRuns === undefined ? '' : ' Both had the long warm-up.'}`;
}

/** Names the conditions below the table. Lines with other conditions than the first line get stars. */
function figureTable(results: readonly ExperimentResult[], lines: readonly Line[], peer?: string): string {
  const figures = figuresOf(results, peer);
  if (lines.some(({ key }) => !figures.has(key))) return 'These figures have not been measured yet.';
  const peerName = peer === undefined ? undefined : 'MirrorMaker';
  const conditions = lines.map(({ key }) =>
    conditionsOf(results.find((one) => one.results.includes(figures.get(key)!))!),
  );
  const notes = [...new Set(conditions)];
  const starsOf = (note: string): string => '\\*'.repeat(notes.indexOf(note));
  const isCompared = lines.some(({ key }) => mediansOf(figures, key).kafka !== undefined);
  const rows = lines.map(({ key, text, caveat }, at) => {
    const { unit, caudal, kafka } = mediansOf(figures, key);
    const label = `${text} ${starsOf(conditions[at]!)}`.trim();
    if (!isCompared) return [label, amount(caudal, unit)];
    if (kafka === undefined) return [label, 'not measured', amount(caudal, unit), ''];
    const words = comparison(figures, key, peerName) + (caveat === undefined ? '' : `, ${caveat}`);
    return [label, amount(kafka, unit), amount(caudal, unit), words];
  });
  const head = isCompared
    ? ['Measured', peerName ?? 'Apache Kafka', 'Caudal', 'In these runs']
    : ['Measured', 'Caudal'];
  const foot = notes.map((note) => `${starsOf(note)} ${note}`.trim()).join(' ');
  return `${markdownTable(head, rows)}\n\n${foot}`;
}

function methodTable(results: readonly ExperimentResult[]): string {
  const described = results.map((experiment) => ({
    ...experiment,
    rows: [...new Set(experiment.results.map(({ measure }) => measure.row))].toSorted((a, b) => a - b),
  }));
  const rows = described
    .toSorted((a, b) => a.rows[0]! - b.rows[0]!)
    .map(({ rows, name, how, warmUpRuns = '', pairs, commit }) => [
      rows.join(', '),
      name,
      how,
      String(warmUpRuns),
      String(pairs),
      commit,
    ]);
  return markdownTable(['Rows', 'Experiment', 'Method', 'Runs until warm', 'Pairs', 'Commit'], rows);
}

/** Throws if the figures contradict a list or a sentence that is written by hand. */
function checkLeads(figures: Figures): void {
  const problems: string[] = [];
  const listed = kafkaLeads.map(({ key }) => ({ key, leader: 'Kafka', page: 'kafkaLeads' }));
  for (const { key, leader, page } of [...listed, ...citedLeads]) {
    if (leaderOf(figures, key) !== leader)
      problems.push(`${leader} no longer leads in ${key}: change ${page}`);
  }
  const listedRows = new Set(kafkaLeads.map(({ key }) => figures.get(key)?.measure.row));
  for (const [key, { measure }] of figures) {
    if (leaderOf(figures, key) === 'Kafka' && !listedRows.has(measure.row)) {
      problems.push(`Kafka leads in ${key} (row ${measure.row}): add it to kafkaLeads`);
    }
  }
  if (problems.length > 0) {
    throw new Error(`the figures contradict bench/pages/selection.ts:\n${problems.join('\n')}`);
  }
}

function userBlocks(kept: StoredResults, figures: Figures): Record<string, string> {
  const blocks: Record<string, string> = {
    machine: kept.machine.map((fact) => `- ${fact}`).join('\n'),
    'kafka-leads': kafkaLeads
      .map(({ key, text, reason }) => `- **${text}.** ${comparison(figures, key)}. ${reason}`)
      .join('\n'),
  };
  for (const [name, lines] of Object.entries(tables)) blocks[name] = figureTable(shownResults(kept), lines);
  for (const [name, lines] of Object.entries(mirrorTables))
    blocks[name] = figureTable(shownResults(kept), lines, mirrorPeer);
  for (const [name, chart] of Object.entries(charts)) {
    blocks[name] = `![${alternativeText(figures, chart)}](../images/${name}.svg)`;
  }
  return blocks;
}

function maintainerBlocks(kept: StoredResults): Record<string, string> {
  const results = shownResults(kept);
  return {
    results: reportOf(committedSides, kept),
    methods: methodTable(results),
  };
}

/** The content that each file must have, by its path in the repository. */
export async function generatedFiles(kept: StoredResults): Promise<Map<string, string>> {
  const figures = figuresOf(shownResults(kept));
  checkLeads(figures);
  const pages = {
    'README.md': { headlines: figureTable(shownResults(kept), headlines) },
    'docs/operate/production.md': { sizing: sizingExample(figures) },
    'docs/operate/performance.md': userBlocks(kept, figures),
    'docs/internals/benchmarks.md': maintainerBlocks(kept),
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
