/**
 * Stores the latest result of each experiment, with the machine of the measurement. Results of Apache Kafka against Caudal are
 * committed as bench/results.json. So single rows can be measured again in any checkout, and RESULTS.md always covers all rows.
 * Results of other pairs of sides stay in build/bench.
 *
 * The report takes only figures from there. Descriptions, targets and limits come from the code of the rows.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Measure } from './experiment.ts';
import { experiments } from './experiments.ts';
import type { Floor } from './machine-facts.ts';
import type { Options } from './options.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';
import { renderReport } from './report.ts';

const here = dirname(fileURLToPath(import.meta.url));
/** Working folder of the runs, and of files that are not committed. */
export const scratchFolder: string = join(here, '../build/bench');

const labels = { kafka: 'Apache Kafka 4.4', caudal: 'Caudal' } as const;

export interface StoredResults {
  readonly machine: readonly string[];
  readonly floor: Floor;
  readonly results: readonly ExperimentResult[];
}

type Sides = Options['sides'];

/** Paths of the stored figures and of their report, for this pair of sides. */
export function keptFiles({ theirs, ours }: Sides): { readonly figures: string; readonly report: string } {
  return theirs === 'kafka' && ours === 'caudal'
    ? { figures: join(here, 'results.json'), report: join(here, 'RESULTS.md') }
    : {
        figures: join(scratchFolder, `${theirs}-${ours}.json`),
        report: join(scratchFolder, `RESULTS-${theirs}-${ours}.md`),
      };
}

/** Undefined without stored results. */
export async function readKept(sides: Sides): Promise<StoredResults | undefined> {
  const text = await readFile(keptFiles(sides).figures, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text) as StoredResults);
}

/** Stores `fresh`, which replaces earlier results of the same experiments. */
export async function keep(sides: Sides, fresh: StoredResults): Promise<StoredResults> {
  const before = (await readKept(sides))?.results ?? [];
  const latest = new Map([...before, ...fresh.results].map((result) => [result.name, result]));
  const kept = { ...fresh, results: experiments.flatMap(({ name }) => latest.get(name) ?? []) };
  await mkdir(scratchFolder, { recursive: true });
  await writeFile(keptFiles(sides).figures, `${JSON.stringify(kept, undefined, 2)}\n`);
  return kept;
}

/** Text of the report, as in RESULTS.md. */
export function reportOf(sides: Sides, { machine, floor, results }: StoredResults): string {
  const { theirs, ours } = sides;
  const names = { theirs: labels[theirs], ours: theirs === ours ? `${labels[ours]} again` : labels[ours] };
  return renderReport({
    machine,
    floor,
    results: results.map(withCurrentTexts),
    names,
    missing: missing(results),
  });
}

const measures: ReadonlyMap<string, Measure> = new Map(
  experiments.flatMap((experiment) => experiment.measures.map((measure) => [measure.key, measure])),
);

/** Replaces the stored descriptions by those in the code. Figures without a measure in the code are left out. */
export function withCurrentTexts(result: ExperimentResult): ExperimentResult {
  const { how, regime } = experiments.find(({ name }) => name === result.name) ?? result;
  const results = result.results.flatMap((one): MeasureResult[] => {
    const measure = measures.get(one.measure.key);
    return measure === undefined ? [] : [{ ...one, measure }];
  });
  return { ...result, how, regime, results };
}

function missing(results: readonly ExperimentResult[]): string[] {
  const measured = new Set(results.map(({ name }) => name));
  return experiments.filter(({ name }) => !measured.has(name)).map(({ name }) => name);
}
