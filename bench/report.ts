/**
 * Renders the results in docs/internals/benchmarks.md. Each experiment has one section, with its method, its figures and the reason for
 * a missed target. The other details of a run are only in bench/results.json.
 */
import type { Experiment } from './experiment.ts';
import { amountsOf, leadOf, markdownTable, pairFactorsOf, processorOf, quotientOf } from './figures.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';

export interface Report {
  readonly results: readonly ExperimentResult[];
  readonly names: { readonly theirs: string; readonly ours: string };
  /** Experiments without a result. */
  readonly missing?: readonly Experiment[];
}

/** CPU share of the client from which the client, not the broker, limits the figure. */
const clientBoundCpu = 0.9;

const regimeWords: Readonly<Record<string, string>> = {
  durable: 'Both sync to disk.',
  'page cache': 'Neither syncs to disk.',
  'page cache (Kafka), durable (Caudal)': 'Only Caudal syncs to disk.',
};

export function rowsOf(experiment: Experiment | ExperimentResult): number[] {
  const measures =
    'measures' in experiment ? experiment.measures : experiment.results.map(({ measure }) => measure);
  return [...new Set(measures.map(({ row }) => row))].toSorted((a, b) => a - b);
}

export const isCompared = ({ results }: ExperimentResult): boolean =>
  results.some(({ theirs }) => theirs !== undefined);

function titleOf(experiment: Experiment | ExperimentResult): string {
  const rows = rowsOf(experiment);
  return `${rows.length === 1 ? 'Row' : 'Rows'} ${rows.join(', ')}: ${experiment.name}`;
}

/** The anchor that GitHub gives to the section of this experiment. */
export const anchorOf = (experiment: Experiment | ExperimentResult): string =>
  titleOf(experiment)
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

export function renderReport({ results, names, missing = [] }: Report): string {
  const sections = results
    .toSorted((a, b) => rowsOf(a)[0]! - rowsOf(b)[0]!)
    .flatMap((experiment) => [
      `### ${titleOf(experiment)}`,
      methodOf(experiment),
      tableOf(experiment, names),
      `*${conditionsOf(experiment)}*`,
      ...reasonsOf(experiment),
    ]);
  const unmeasured = missing.flatMap((one) => [
    `### ${titleOf(one)}`,
    `**Method:** ${one.how}.`,
    '*Not measured.*',
  ]);
  return `${[...sections, ...unmeasured].join('\n\n')}\n`;
}

function methodOf(experiment: ExperimentResult): string {
  const regime = isCompared(experiment) ? regimeWords[experiment.regime] : undefined;
  return `**Method:** ${experiment.how}. ${regime ?? ''}`.trim();
}

function conditionsOf(experiment: ExperimentResult): string {
  const { pairs, warmUpRuns, commit, clientCpu } = experiment;
  const runs = `${pairs} ${isCompared(experiment) ? 'pair' : 'run'}${pairs === 1 ? '' : 's'}`;
  const warmUp = warmUpRuns === undefined ? 'without a full warm-up' : `after ${warmUpRuns} to warm up`;
  const counted = isCompared(experiment) ? `${runs} ${warmUp}` : runs;
  const isClientBound = Math.max(clientCpu?.theirs ?? 0, clientCpu?.ours ?? 0) >= clientBoundCpu;
  return `${counted}, on the ${processorOf(experiment)}, at commit ${commit}.${isClientBound ? ' The client was the limit.' : ''}`;
}

/** A column that would be empty is left out. */
function tableOf(experiment: ExperimentResult, names: Report['names']): string {
  const { peer, pairs, results } = experiment;
  const hasRows = rowsOf(experiment).length > 1;
  const columns: readonly (readonly [string, (result: MeasureResult) => string | false | undefined])[] = [
    ['Row', ({ measure }) => hasRows && String(measure.row)],
    ['Figure', ({ measure }) => measure.metric],
    [peer ?? names.theirs, (result) => amountsOf(result).theirs],
    [names.ours, (result) => amountsOf(result).ours],
    ['Who leads', (result) => result.ratio && leadOf(result, peer ?? names.theirs)],
    ['Factor in single pairs', (result) => pairs > 1 && result.ratio && pairFactorsOf(result)],
    ['Missed target', (result) => missedParts(result).join(', ')],
  ];
  const filled = columns.filter(([, cellOf]) => results.some(cellOf));
  return markdownTable(
    filled.map(([title]) => title),
    results.map((result) => filled.map(([, cellOf]) => cellOf(result) || '')),
  );
}

/** Returns true when the result meets its target, and undefined without a target or a figure. */
export function isReached(result: MeasureResult): boolean | undefined {
  if (result.measure.target === undefined || result.ours === undefined) return undefined;
  return missedParts(result).length === 0;
}

/** The parts of the target that the result misses, as text. */
function missedParts(result: MeasureResult): string[] {
  const { target, unit } = result.measure;
  const { ours } = result;
  if (target === undefined || ours === undefined) return [];
  const { value, absoluteAtMost = Infinity, absoluteAtLeast = -Infinity, maximumAtMost = Infinity } = target;
  const isLowerBound = target.ratio === 'at least';
  const quotient = quotientOf(result);
  const meetsRatio = quotient === undefined || (isLowerBound ? quotient >= value : quotient <= value);
  return [
    !meetsRatio && `${isLowerBound ? '≥' : '≤'} ${value} × theirs`,
    ours.median > absoluteAtMost && `≤ ${absoluteAtMost} ${unit}`,
    ours.median < absoluteAtLeast && `≥ ${absoluteAtLeast} ${unit}`,
    ours.max > maximumAtMost && `maximum ≤ ${maximumAtMost} ${unit}`,
  ].filter((text) => text !== false);
}

function reasonsOf(experiment: ExperimentResult): string[] {
  const missed = experiment.results.filter((result) => isReached(result) === false);
  return [...Map.groupBy(missed, ({ measure }) => measure.row)].map(([row, own]) => {
    const limits = new Set(own.flatMap(({ measure }) => measure.limit ?? []));
    return `**Why row ${row} misses its target:** ${[...limits].join(' ') || 'not yet profiled'}`;
  });
}
