/**
 * Renders bench/RESULTS.md from the latest result of each experiment. Every row has both figures, the ratio and its spread. For
 * each row that misses its target, the report also states the reason.
 */
import type { Target } from './experiment.ts';
import type { Floor } from './machine-facts.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';
import type { Spread } from './statistics.ts';

export interface Report {
  readonly machine: readonly string[];
  readonly floor: Floor;
  readonly results: readonly ExperimentResult[];
  readonly names: { readonly theirs: string; readonly ours: string };
  /** Names of experiments without a result. */
  readonly missing?: readonly string[];
}

/** CPU share of the client from which the client, not the broker, limits the figure. */
const clientBoundCpu = 0.9;

export function renderReport({ machine, floor, results, names, missing = [] }: Report): string {
  const rows = results
    .flatMap((experiment) => experiment.results.map((result) => ({ experiment, result })))
    .toSorted((a, b) => a.result.measure.row - b.result.measure.row);
  return [
    '# Results',
    '',
    `${names.ours} compared with ${names.theirs} on one machine. \`make bench\` writes this page; do not edit it.`,
    '',
    '- **Figures** are the medians of several pairs of runs, one run of each broker in turn. The minimum and maximum are in',
    '  brackets. Most experiments start with a pair that is not counted.',
    `- **Ratio**: the figure of ${names.ours} divided by that of ${names.theirs} in the same pair.`,
    '- **Regime `page cache`**: an acknowledged record may only be in memory. Kafka has its default settings, and Caudal has',
    '  `flush.mode=replicated`.',
    '- **Regime `durable`**: an acknowledged record is on the disk. Kafka has `flush.messages=1`, and Caudal has its default',
    '  settings.',
    '- **Client CPU**: the share of one core that the client used. From 90 % on, marked with `!`, the client was the limit.',
    '- **Depth**: requests in flight on each connection. **Open loop**: requests are sent at scheduled times, from which their',
    '  latency is measured.',
    '',
    'The machine of the latest measurement is below. Other rows may be from another machine: Methods has the processor, the date, the',
    'commit and the steal time of each experiment.',
    '',
    ...machine.map((fact) => `- ${fact}`),
    `- a C server that only sends responses, as the limit of this machine: 1 KB at depth 1 with p50 ${floor.p50Us} us and` +
      ` p99 ${floor.p99Us} us; 100 B at depth 64 with ${figure(floor.requestsPerSecond)} requests/s`,
    '',
    ...table(
      names,
      rows.filter(({ experiment }) => experiment.peer === undefined),
    ),
    ...[...new Set(results.flatMap(({ peer }) => peer ?? []))].flatMap((peer) => [
      `## Beside ${peer}`,
      '',
      ...table(
        { ...names, theirs: peer },
        rows.filter(({ experiment }) => experiment.peer === peer),
      ),
    ]),
    ...(missing.length === 0 ? [] : [`Not measured yet: ${missing.join('; ')}.`, '']),
    ...limitLines(rows.map(({ result }) => result)),
    '## Methods',
    '',
    ...results.map(
      (experiment) => `- **${experiment.name}**: ${experiment.how}. ${circumstances(experiment)}`,
    ),
    '',
  ].join('\n');
}

function table(
  names: Report['names'],
  rows: readonly { readonly experiment: ExperimentResult; readonly result: MeasureResult }[],
): string[] {
  return [
    `| # | metric | ${names.theirs} | ${names.ours} | unit | ratio [min..max] | target | reached | regime | client CPU | pairs |`,
    '|---|---|---|---|---|---|---|---|---|---|---|',
    ...rows.map(({ experiment, result }) => line(experiment, result)),
    '',
  ];
}

/** Returns true when the result meets its target, and undefined without a target or a figure. */
export function isReached({ measure, ours, ratio }: MeasureResult): boolean | undefined {
  const { target } = measure;
  if (target === undefined || ours === undefined) {
    return undefined;
  }
  if (target.absoluteAtMost !== undefined && ours.median > target.absoluteAtMost) {
    return false;
  }
  if (target.maximumAtMost !== undefined && ours.max > target.maximumAtMost) {
    return false;
  }
  if (ratio === undefined) {
    return true;
  }
  return target.ratio === 'at least' ? ratio.median >= target.value : ratio.median <= target.value;
}

function line(experiment: ExperimentResult, result: MeasureResult): string {
  const { measure, theirs, ours, ratio } = result;
  const reached = isReached(result);
  const cells = [
    String(measure.row),
    measure.metric,
    spread(theirs),
    spread(ours),
    measure.unit,
    ratio === undefined ? '' : `**${figure(ratio.median)}** [${figure(ratio.min)}..${figure(ratio.max)}]`,
    measure.target === undefined ? '' : targetText(measure.target, measure.unit),
    reached === undefined ? '' : reached ? 'yes' : 'no',
    experiment.regime,
    clientText(experiment.clientCpu),
    String(experiment.pairs),
  ];
  return `| ${cells.join(' | ')} |`;
}

function targetText(target: Target, unit: string): string {
  const sign = target.ratio === 'at least' ? '>=' : '<=';
  const relative = Number.isFinite(target.value) ? `${sign} ${target.value}x` : undefined;
  const absolute = target.absoluteAtMost === undefined ? undefined : `<= ${target.absoluteAtMost} ${unit}`;
  const maximum =
    target.maximumAtMost === undefined ? undefined : `maximum <= ${target.maximumAtMost} ${unit}`;
  return [relative, absolute, maximum].filter((text) => text !== undefined).join(', ');
}

function spread(values: Spread | undefined): string {
  if (values === undefined) {
    return '';
  }
  const { median, min, max } = values;
  return min === max ? figure(median) : `${figure(median)} [${figure(min)}..${figure(max)}]`;
}

function clientText(cpu: ExperimentResult['clientCpu']): string {
  const share = (value: number): string =>
    `${(value * 100).toFixed(0)} %${value >= clientBoundCpu ? '!' : ''}`;
  return cpu === undefined ? '' : `${share(cpu.theirs)} / ${share(cpu.ours)}`;
}

function circumstances(experiment: ExperimentResult): string {
  const gigabytes = (bytes: number): string => (bytes / 1e9).toFixed(1);
  const { freeBytesBefore, freeBytesAfter, stealSeconds, seconds } = experiment;
  const load = `load average ${experiment.loadBefore.toFixed(1)} before`;
  const free = `free memory ${gigabytes(freeBytesBefore)} GB before and ${gigabytes(freeBytesAfter)} GB after`;
  const stolen = `steal time ${stealSeconds.toFixed(1)} of ${seconds.toFixed(0)} s`;
  return `Measured ${experiment.measuredAt.slice(0, 16)}Z at ${experiment.commit} on ${experiment.processor}: ${load}, ${free}, ${stolen}.`;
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
