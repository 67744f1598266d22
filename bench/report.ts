/**
 * Renders the results in docs/internals/benchmarks.md: a table for each regime and each other server, and the reason for each missed
 * target. The other details of a run are only in bench/results.json.
 */
import { isRate } from './experiment.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';
import type { Spread } from './statistics.ts';

export interface Report {
  readonly machine: readonly string[];
  readonly results: readonly ExperimentResult[];
  readonly names: { readonly theirs: string; readonly ours: string };
  /** Names of experiments without a result. */
  readonly missing?: readonly string[];
}

/** CPU share of the client from which the client, not the broker, limits the figure. */
const clientBoundCpu = 0.9;

interface Row {
  readonly experiment: ExperimentResult;
  readonly result: MeasureResult;
}

export function renderReport({ machine, results, names, missing = [] }: Report): string {
  const all = results.flatMap((experiment) => experiment.results.map((result) => ({ experiment, result })));
  const rows = mainFigures(all).toSorted((a, b) => a.result.measure.row - b.result.measure.row);
  const tables = Map.groupBy(rows, ({ experiment, result }) => {
    const place =
      experiment.isOfOtherProcessor === true ? `, on another machine (${experiment.processor})` : '';
    if (result.theirs === undefined) return `${names.ours} alone${place}`;
    if (experiment.peer === undefined) return `Regime: ${experiment.regime}${place}`;
    return `Beside ${experiment.peer}${place}`;
  });
  return [
    '## Results',
    '',
    ...machine.map((fact) => `- ${fact}`),
    '',
    ...(missing.length === 0 ? [] : [`Not measured: ${missing.join('; ')}.`, '']),
    ...[...tables].flatMap(([title, own]) => [`### ${title}`, '', ...table(names, own), '']),
    ...limitLines(rows.map(({ result }) => result)),
  ].join('\n');
}

function isBehind({ measure, theirs, ours }: MeasureResult): boolean {
  if (theirs === undefined || ours === undefined) return false;
  return isRate(measure.unit) ? ours.median < theirs.median : ours.median > theirs.median;
}

/** A row with targets shows its first figure, those with a target, and those in which the peer leads. The others only explain these. */
function mainFigures(all: readonly Row[]): Row[] {
  const hasTarget = ({ result }: Row): boolean => result.measure.target !== undefined;
  const byRow = Map.groupBy(all, ({ experiment, result }) => `${result.measure.row} ${experiment.peer}`);
  return [...byRow.values()].flatMap((own) =>
    own.some(hasTarget) ? own.filter((row, at) => at === 0 || hasTarget(row) || isBehind(row.result)) : own,
  );
}

function table(names: Report['names'], rows: readonly Row[]): string[] {
  const theirs = rows[0]?.experiment.peer ?? names.theirs;
  const isCompared = rows.some(({ result }) => result.theirs !== undefined);
  const figures = isCompared ? [theirs, names.ours, 'Ratio'] : [names.ours];
  const head = ['Row', 'Figure, unit', ...figures, 'Missed target'];
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map((row) => line(cellsOf(row)))];
}

function line(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |');
}

/** Returns true when the result meets its target, and undefined without a target or a figure. */
export function isReached(result: MeasureResult): boolean | undefined {
  if (result.measure.target === undefined || result.ours === undefined) return undefined;
  return missedParts(result).length === 0;
}

/** The parts of the target that the result misses, as text. */
function missedParts({ measure: { target, unit }, ours, ratio }: MeasureResult): string[] {
  if (target === undefined || ours === undefined) return [];
  const { value, absoluteAtMost = Infinity, absoluteAtLeast = -Infinity, maximumAtMost = Infinity } = target;
  const isLowerBound = target.ratio === 'at least';
  const meetsRatio = ratio === undefined || (isLowerBound ? ratio.median >= value : ratio.median <= value);
  return [
    !meetsRatio && `${isLowerBound ? '>=' : '<='} ${value}x`,
    ours.median > absoluteAtMost && `<= ${absoluteAtMost} ${unit}`,
    ours.median < absoluteAtLeast && `>= ${absoluteAtLeast} ${unit}`,
    ours.max > maximumAtMost && `maximum <= ${maximumAtMost} ${unit}`,
  ].filter((text) => text !== false);
}

function cellsOf({ experiment, result }: Row): string[] {
  const { measure, theirs, ours } = result;
  const { clientCpu } = experiment;
  const median = (values: Spread | undefined, cpu = 0): string =>
    values === undefined ? '' : `${figure(values.median)}${cpu >= clientBoundCpu ? '!' : ''}`;
  const own = median(ours, clientCpu?.ours);
  return [
    String(measure.row),
    `${measure.metric}, ${measure.unit}`,
    ...(theirs === undefined ? [own] : [median(theirs, clientCpu?.theirs), own, spread(result.ratio)]),
    missedParts(result).join(', '),
  ];
}

function spread(values: Spread | undefined): string {
  if (values === undefined) {
    return '';
  }
  const { median, min, max } = values;
  return min === max ? figure(median) : `${figure(median)} [${figure(min)}..${figure(max)}]`;
}

function limitLines(results: readonly MeasureResult[]): string[] {
  const missedRows = new Set(
    results.filter((one) => isReached(one) === false).map(({ measure }) => measure.row),
  );
  const lines = [...missedRows].map((row) => {
    const limits = results.flatMap(({ measure }) => (measure.row === row ? (measure.limit ?? []) : []));
    const words = [...new Set(limits)];
    return `- row ${row}: ${words.join(' ') || 'not yet profiled'}`;
  });
  return lines.length === 0 ? [] : ['## Reasons for missed targets', '', ...lines, ''];
}

/** Rounds to three significant digits; from 100 on, to a whole number with separators. */
export function figure(value: number): string {
  if (Math.abs(value) >= 100) {
    return Math.round(value).toLocaleString('en-US');
  }
  return value === 0 ? '0' : String(Number(value.toPrecision(3)));
}
