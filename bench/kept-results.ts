/**
 * Stores the results of Apache Kafka against Caudal in bench/results.json. All of them are from one machine, and each names its commit.
 *
 * The report takes only figures from there. Descriptions, targets and limits come from the code of the rows.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Experiment, Measure } from './experiment.ts';
import { experiments } from './experiments.ts';
import type { Options } from './options.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';
import { renderReport } from './report.ts';

const here = dirname(fileURLToPath(import.meta.url));
/** Working folder of the runs, and of files that are not committed. */
export const scratchFolder: string = join(here, '../build/bench');

const labels = { kafka: 'Apache Kafka 4.4', caudal: 'Caudal' } as const;

const resultsFile = join(here, 'results.json');

export interface StoredResults {
  readonly machine: readonly string[];
  readonly results: readonly ExperimentResult[];
}

type Sides = Options['sides'];

/** The sides whose results are committed, and shown in the README and the pages. */
export const committedSides: Sides = { theirs: 'kafka', ours: 'caudal' };

export const readKept = async (): Promise<StoredResults> =>
  JSON.parse(await readFile(resultsFile, 'utf8')) as StoredResults;

export const keep = (kept: StoredResults): Promise<void> =>
  writeFile(resultsFile, `${JSON.stringify(kept, undefined, 2)}\n`);

/** These rows get their warm JVMs from an earlier row. */
const warmedBy = [
  { row: 2, earlier: 1 },
  { row: 17, earlier: 8 },
];

/** A full run replaces the stored results. Single rows join them only on the same machine. */
export function storageOf(
  { sides, share, rows, only }: Options,
  stored: StoredResults,
  machine: readonly string[],
): 'replace' | 'join' | 'scratch' {
  if (sides.theirs !== committedSides.theirs || sides.ours !== committedSides.ours || share < 1)
    return 'scratch';
  if (rows === undefined && only === undefined) return 'replace';
  if (warmedBy.some(({ row, earlier }) => rows?.has(row) === true && !rows.has(earlier))) return 'scratch';
  return stored.machine.join() === machine.join() ? 'join' : 'scratch';
}

/** `fresh` replaces an earlier result of its experiment. */
export function withResult({ machine, results }: StoredResults, fresh: ExperimentResult): StoredResults {
  const latest = new Map([...results, fresh].map((result) => [result.name, result]));
  return { machine, results: experiments.flatMap(({ name }) => latest.get(name) ?? []) };
}

/** All results, with the descriptions of the code. */
export const shownResults = ({ results }: StoredResults): ExperimentResult[] => results.map(withCurrentTexts);

/** The sections of all experiments. */
export function reportOf(sides: Sides, kept: StoredResults): string {
  const { theirs, ours } = sides;
  const names = { theirs: labels[theirs], ours: theirs === ours ? `${labels[ours]} again` : labels[ours] };
  const results = shownResults(kept);
  return renderReport({ results, names, missing: missing(results) });
}

const measures: ReadonlyMap<string, Measure> = new Map(
  experiments.flatMap((experiment) => experiment.measures.map((measure) => [measure.key, measure])),
);

/** Replaces the stored descriptions by those in the code. Figures without a measure in the code are left out. */
function withCurrentTexts(result: ExperimentResult): ExperimentResult {
  const { how, regime } = experiments.find(({ name }) => name === result.name) ?? result;
  const results = result.results.flatMap((one): MeasureResult[] => {
    const measure = measures.get(one.measure.key);
    return measure === undefined ? [] : [{ ...one, measure }];
  });
  return { ...result, how, regime, results };
}

function missing(results: readonly ExperimentResult[]): Experiment[] {
  const measured = new Set(results.map(({ name }) => name));
  return experiments.filter(({ name }) => !measured.has(name));
}
