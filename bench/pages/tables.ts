/** The tables and lists that users see, and the lookup of a stored figure by its key. */
import { amountsOf, factorOf, leaderOf, leadOf, markdownTable, processorOf } from '../figures.ts';
import type { ExperimentResult, MeasureResult } from '../pair-runner.ts';
import { anchorOf, isCompared } from '../report.ts';
import type { Headline, KafkaLead, Line } from './selection.ts';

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

const withFigures = <Own extends Line>(figures: Figures, lines: readonly Own[]): (Own & Figure)[] =>
  lines.map((line) => ({ ...line, ...figureOf(figures, line.key) }));

const linkTo = ({ experiment, result }: Figure, text: string): string =>
  `[${text}${result.measure.row}](../internals/benchmarks.md#${anchorOf(experiment)})`;

/** For example "Method: row 32." or "Method: rows 32 and 33.". */
function methodLinks(lines: readonly Figure[]): string {
  const rows = [...Map.groupBy(lines, ({ result }) => result.measure.row)].toSorted(([a], [b]) => a - b);
  const links = rows.map(([, [first]]) => linkTo(first!, ''));
  return `Method: ${links.length === 1 ? 'row' : 'rows'} ${new Intl.ListFormat('en-GB').format(links)}.`;
}

function conditionsOf({ experiment }: Figure): string {
  const place = `Measured on the ${processorOf(experiment)}`;
  if (!isCompared(experiment)) return `${place}.`;
  return `${place}, ${experiment.warmUpRuns === undefined ? 'without' : 'after'} a full warm-up.`;
}

/** Lines that were measured under other conditions get a table of their own. */
export function figureTable(figures: Figures, lines: readonly Line[]): string {
  const tables = [...Map.groupBy(withFigures(figures, lines), conditionsOf)].map(([conditions, own]) => {
    const { experiment } = own[0]!;
    const { peer } = experiment;
    const head = isCompared(experiment) ? [peer ?? 'Apache Kafka', 'Caudal', 'Who leads'] : ['Caudal'];
    const rows = own.map(({ text, result }) => {
      const { theirs, ours } = amountsOf(result);
      return theirs === undefined ? [text, ours] : [text, theirs, ours, leadOf(result, peer)];
    });
    return `${markdownTable(['Test', ...head], rows)}\n\n*${conditions} ${methodLinks(own)}*`;
  });
  return tables.join('\n\n');
}

export const leadList = (figures: Figures, leads: readonly KafkaLead[]): string =>
  withFigures(figures, leads)
    .map((lead) => {
      const factor = `by a factor of ${factorOf(lead.result)} (${linkTo(lead, 'row ')})`;
      return `- **${lead.text}**, ${factor}. ${lead.reason}`;
    })
    .join('\n');

/** The figure of a clear leader is bold. */
export function shortTable(figures: Figures, lines: readonly Line[], title: string): string {
  const rows = withFigures(figures, lines).map(({ text, result }) => {
    const { theirs, ours } = amountsOf(result);
    if (leaderOf(result) === 'neither') return [text, theirs!, ours];
    return leaderOf(result) === 'ours' ? [text, theirs!, `**${ours}**`] : [text, `**${theirs}**`, ours];
  });
  return markdownTable([title, 'Apache Kafka', 'Caudal'], rows);
}

/** The table of the README has no room for conditions. So this throws unless its lines need none, and Kafka leads in one of them. */
export function headlineTable(figures: Figures, lines: readonly Headline[]): string {
  const own = withFigures(figures, lines);
  const processors = [...new Set(own.map(({ experiment }) => processorOf(experiment)))];
  const runs = new Set(own.map(({ experiment }) => experiment.runStartedAt));
  const problems = [
    (runs.size > 1 || runs.has(undefined)) && 'they are not from one run',
    processors.length > 1 && `they come from ${processors.join(' and ')}`,
    own.every(({ result }) => leaderOf(result) !== 'theirs') && 'Kafka leads in none of them',
    ...own.flatMap(({ key, experiment, result, isTimeout = false, mayBeLevel = false }) => [
      experiment.warmUpRuns === undefined && !isTimeout && `${key} had no full warm-up`,
      leaderOf(result) === 'neither' && !mayBeLevel && `${key} has no clear lead`,
    ]),
  ].filter((problem) => problem !== false);
  if (problems.length > 0) {
    const rows = [...new Set(own.map(({ result }) => result.measure.row))].join();
    throw new Error(`change the headlines, or run \`make bench ROWS=${rows}\`: ${problems.join('; ')}`);
  }
  const intro = `All lines are from one run, in which brokers and clients shared two cores (${processors[0]}). Kafka's JVM had a full warm-up, except for the\nfailover, where Kafka waits for a timeout. A clear lead is bold.`;
  return `${intro}\n\n${shortTable(figures, lines, 'Test')}`;
}
