/**
 * Stores the latest result of each experiment, with the machine of the measurement. Results of Apache Kafka against Caudal are
 * committed as bench/results.json. So single rows can be measured again in any checkout, and the pages keep the others.
 * Results of other pairs of sides stay in build/bench.
 *
 * The report takes only figures from there. Descriptions, targets and limits come from the code of the rows.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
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

export interface StoredResults {
  /** Facts about each machine, by its processor. */
  readonly machines: Readonly<Record<string, readonly string[]>>;
  readonly results: readonly ExperimentResult[];
}

type Sides = Options['sides'];

/** The sides whose results are committed, and shown in the README and the pages. */
export const committedSides: Sides = { theirs: 'kafka', ours: 'caudal' };

export function isCommitted({ theirs, ours }: Sides): boolean {
  return theirs === committedSides.theirs && ours === committedSides.ours;
}

/** Paths of the stored figures and of the report that follows a running benchmark, for this pair of sides. */
export function keptFiles(sides: Sides): { readonly figures: string; readonly report: string } {
  const scratch = join(scratchFolder, `${sides.theirs}-${sides.ours}`);
  return {
    figures: isCommitted(sides) ? join(here, 'results.json') : `${scratch}.json`,
    report: `${scratch}.md`,
  };
}

/** Undefined without stored results. */
export async function readKept(sides: Sides): Promise<StoredResults | undefined> {
  const text = await readFile(keptFiles(sides).figures, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text) as StoredResults);
}

/** Stores `fresh`, which replaces earlier results of the same experiments. */
export async function keep(sides: Sides, fresh: StoredResults): Promise<StoredResults> {
  const kept = merged(await readKept(sides), fresh);
  await mkdir(scratchFolder, { recursive: true });
  await writeFile(keptFiles(sides).figures, `${JSON.stringify(kept, undefined, 2)}\n`);
  return kept;
}

export function merged(before: StoredResults | undefined, fresh: StoredResults): StoredResults {
  const latest = new Map(
    [...(before?.results ?? []), ...fresh.results].map((result) => [result.name, result]),
  );
  const results = experiments.flatMap(({ name }) => latest.get(name) ?? []);
  return { machines: { ...before?.machines, ...fresh.machines }, results };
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
