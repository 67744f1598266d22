/**
 * Says a result in words: its figures with their unit, the side that leads, and the factor.
 *
 * Invariant: a factor is the quotient of the two medians as the pages show them. So a reader who divides them gets the same factor.
 */
import { isRate } from './experiment.ts';
import type { ExperimentResult, MeasureResult } from './pair-runner.ts';

export type Leader = 'ours' | 'theirs' | 'neither';

const shown = (value: number): number => Number(value.toPrecision(3));

/** For example "1,450" for 1452.3. */
export const figure = (value: number, digits: number = 3): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: digits });

/** The medians with their unit, for example "8,830 ms" and "59.1 ms". Both have the same unit, so that a reader can divide them. */
export function amountsOf({ measure, theirs, ours }: MeasureResult): { theirs?: string; ours: string } {
  if (ours === undefined) throw new Error(`${measure.key} has no figure of Caudal`);
  const isLong = measure.unit === 'ms' && Math.min(ours.median, theirs?.median ?? Infinity) >= 1000;
  const unit = measure.unit === 'us' ? 'ms' : isLong ? 's' : measure.unit;
  const amount = (value: number): string =>
    `${figure(shown(value) / (unit === measure.unit ? 1 : 1000))} ${unit}`;
  return { ...(theirs && { theirs: amount(theirs.median) }), ours: amount(ours.median) };
}

/** Caudal's figure divided by the other one. Undefined if only Caudal is measured. */
export function quotientOf({ theirs, ours }: MeasureResult): number | undefined {
  if (theirs === undefined || ours === undefined) return undefined;
  return ours.median === theirs.median ? 1 : shown(ours.median) / shown(theirs.median);
}

export const hasLead = ({ measure, ratio }: MeasureResult): boolean =>
  ratio !== undefined && measure.isContext !== true;

/** A single pair has no spread, so it needs this factor. */
const singlePairFactorMin = 1.5;

function isWithinNoise({ ratio }: MeasureResult): boolean {
  const { min, max } = ratio!;
  return min === max && Math.max(min, 1 / min) < singlePairFactorMin;
}

/** Doubt counts against Caudal: the other side leads if its median is better, and Caudal only if it won every pair of runs. */
export function leaderOf(result: MeasureResult): Leader {
  const quotient = quotientOf(result);
  if (quotient === undefined || !hasLead(result)) return 'neither';
  const isHigherBetter = isRate(result.measure.unit);
  if (isHigherBetter ? quotient < 1 : quotient > 1) return 'theirs';
  if (isWithinNoise(result)) return 'neither';
  return (isHigherBetter ? result.ratio!.min > 1 : result.ratio!.max < 1) ? 'ours' : 'neither';
}

/** The larger figure divided by the smaller one. */
function factorOf(result: MeasureResult): string {
  const quotient = quotientOf(result);
  if (quotient === undefined) throw new Error(`${result.measure.key} has no figure to compare with`);
  return figure(Math.max(quotient, 1 / quotient), 2);
}

/** The lowest and the highest factor of a single pair of runs. Below 1, the side with the worse median has won that pair. */
export function pairFactorsOf(result: MeasureResult): string {
  const { min, max } = result.ratio!;
  const range = quotientOf(result)! >= 1 ? [min, max] : [1 / max, 1 / min];
  return [...new Set(range.map((factor) => figure(factor, 2)))].join(' to ');
}

/** For example "Kafka, by a factor of 1.5". The words fit rates, pauses and sizes alike. */
export function leadOf(result: MeasureResult): string {
  const leader = leaderOf(result);
  const factor = factorOf(result);
  if (factor === '1') return 'About level';
  if (leader === 'neither')
    return `Unclear: ${isWithinNoise(result) ? 'only one run' : 'Caudal did not win every run'}`;
  const name = leader === 'ours' ? 'Caudal' : 'Kafka';
  return quotientOf(result) === 0 ? `${name}` : `${name}, by a factor of ${factor}`;
}

/** For example "Intel Xeon" for "Intel(R) Xeon(R) Processor @ 2.00GHz". */
export const processorOf = ({ processor }: Pick<ExperimentResult, 'processor'>): string =>
  processor.replaceAll(/\((?:R|TM)\)| Processor| CPU| @.*/g, '');

export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `|${cells.map((cell) => cell && ` ${cell}`).join(' |')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}
