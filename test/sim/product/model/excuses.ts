/**
 * An *excuse* lets a check pass although its rule is broken. An event grants it for some offsets of one
 * partition, and each use is counted. docs/internals/simulations.md has the offsets and the end of each.
 */

import type { StartExcuse } from '../../world/sim-server.ts';

/** These belong to the offsets of a partition. */
export type RangeExcuse =
  | 'named loss'
  | 'automatic loss'
  | 'lost marker'
  | 'missing object'
  | 'forgotten producer'
  | 'restored topic'
  | 'tiering off'
  | 'old commit';

/** The others belong to one record, one start of a broker, or one check. */
export type Excuse =
  | RangeExcuse
  | 'retry of a lost record'
  | 'retry of an old producer'
  | 'moved key'
  | 'forgotten gap'
  | 'loss without a gap'
  | 'torn transaction'
  | 'clocks ahead'
  | 'short period'
  | 'full disk'
  | 'second cluster'
  | 'joined segments'
  | 'unchecked retention'
  | 'unchecked deadlines'
  | 'unchecked share state'
  | 'unchecked mirror'
  | 'named group'
  | 'bucket taken back'
  | 'former leader'
  | StartExcuse;

/** Counts a use. It returns true, so that it can end a condition. */
export type UseExcuse = (excuse: Excuse) => true;

/** A run counts the uses among its cases, under names that begin with this. */
export const excusedPrefix = 'excused: ';

/** The uses of each excuse among the cases of a run, in both clusters together. */
export function excusesIn(cases: ReadonlyMap<string, number>): Map<string, number> {
  const uses = new Map<string, number>();
  for (const [name, count] of cases) {
    const excuse = name.split(excusedPrefix)[1];
    if (excuse !== undefined) uses.set(excuse, (uses.get(excuse) ?? 0) + count);
  }
  return uses;
}

export interface ExcusedRange {
  readonly from: number;
  /** The offset after the last one. */
  readonly end: number;
}

interface GrantedExcuse extends ExcusedRange {
  readonly excuse: RangeExcuse;
}

/** The excuses of one partition. */
export class RangeExcuses {
  readonly #use: UseExcuse;
  #grants: GrantedExcuse[] = [];

  constructor(use: UseExcuse) {
    this.#use = use;
  }

  grant(excuse: RangeExcuse, { from, end }: ExcusedRange): void {
    if (!this.#of(excuse).some((one) => one.from === from && one.end === end))
      this.#grants.push({ excuse, from, end });
  }

  revoke(excuse: RangeExcuse): void {
    this.#grants = this.#grants.filter((one) => one.excuse !== excuse);
  }

  /** A copy has the offsets of its source, and so the same flaws. */
  inherit(source: RangeExcuses, excuses: readonly RangeExcuse[]): void {
    for (const one of source.#grants) if (excuses.includes(one.excuse)) this.grant(one.excuse, one);
  }

  /** The smallest range with all offsets of the excuse. It counts no use. */
  extentOf(excuse: RangeExcuse): ExcusedRange {
    const grants = this.#of(excuse);
    return {
      from: Math.min(...grants.map(({ from }) => from)),
      end: Math.max(0, ...grants.map(({ end }) => end)),
    };
  }

  /** True if the excuse has one of the offsets from `first` to `last`. */
  covers(excuse: RangeExcuse, first: number, last: number = first): boolean {
    return this.#of(excuse).some(({ from, end }) => first < end && last >= from) && this.#use(excuse);
  }

  /** True if the excuse has `offset`, and ends before `later`. */
  endsBetween(excuse: RangeExcuse, offset: number, later: number): boolean {
    const has = ({ from, end }: GrantedExcuse): boolean => from <= offset && offset < end && end <= later;
    return this.#of(excuse).some(has) && this.#use(excuse);
  }

  #of(excuse: RangeExcuse): GrantedExcuse[] {
    return this.#grants.filter((one) => one.excuse === excuse);
  }
}
