/** The tables and lists that users see, and the lookup of a stored figure by its key. */
import { amountsOf, leaderOf, markdownTable, processorOf } from '../figures.ts';
import type { ExperimentResult, MeasureResult } from '../pair-runner.ts';
import { anchorOf, rowsOf, titleOf } from '../report.ts';
import type { Line } from './selection.ts';

export interface Figure {
  readonly experiment: ExperimentResult;
  readonly result: MeasureResult;
}

/** By the key of their measure. */
export type Figures = ReadonlyMap<string, Figure>;

export const figuresOf = (results: readonly ExperimentResult[]): Figures =>
  new Map(
    results.flatMap((experiment) =>
      experiment.results.map((result) => [result.measure.key, { experiment, result }] as const),
    ),
  );

export function figureOf(figures: Figures, key: string): Figure {
  const found = figures.get(key);
  if (found === undefined) {
    throw new Error(`bench/pages names the figure ${key}, but bench/results.json has no result for it`);
  }
  return found;
}

const linkTo = (experiment: ExperimentResult, text: string): string =>
  `[${text}](../internals/benchmarks.md#${anchorOf(experiment)})`;

/** The figures of Kafka and of Caudal. That of a clear leader is bold. */
function cellsOf(result: MeasureResult): string[] {
  const { theirs = '', ours } = amountsOf(result);
  const leader = leaderOf(result);
  return [leader === 'theirs' ? `**${theirs}**` : theirs, leader === 'ours' ? `**${ours}**` : ours];
}

export function figureTable(figures: Figures, lines: readonly Line[]): string {
  const rows = lines.map(({ key, text }) => {
    const { experiment, result } = figureOf(figures, key);
    return [linkTo(experiment, text), ...cellsOf(result)];
  });
  return markdownTable(['Test', 'Kafka', 'Caudal'], rows);
}

const kafkaLeadsOf = ({ results }: ExperimentResult): string[] =>
  results.filter((result) => leaderOf(result) === 'theirs').map(({ measure }) => measure.metric);

/** Lists the figures in which Kafka leads, by experiment. */
export const kafkaLeadList = (experiments: readonly ExperimentResult[]): string =>
  experiments
    .filter((experiment) => kafkaLeadsOf(experiment).length > 0)
    .toSorted((a, b) => rowsOf(a)[0]! - rowsOf(b)[0]!)
    .map(
      (experiment) => `- ${linkTo(experiment, titleOf(experiment))}: ${kafkaLeadsOf(experiment).join('; ')}`,
    )
    .join('\n');

export function headlineTable(figures: Figures, lines: readonly Line[]): string {
  const own = lines.map(({ key, text }) => ({ text, ...figureOf(figures, key) }));
  if (own.every(({ result }) => leaderOf(result) !== 'theirs'))
    throw new Error('Kafka leads in no line of the README: change the headlines');
  const rows = own.map(({ text, result }) => [text, ...cellsOf(result)]);
  return markdownTable(
    [`Test, on two cores (${processorOf(own[0]!.experiment)})`, 'Apache Kafka', 'Caudal'],
    rows,
  );
}
