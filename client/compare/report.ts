/**
 * The result of a comparison of two clusters.
 *
 * Invariants:
 * - Every finding is counted, but only the first `listedMax` of each area and kind are kept. So memory does not grow with the differences.
 * - The result is `equal` only if there is no finding other than notes.
 */

export const areas = [
  'topics',
  'settings',
  'records',
  'groups',
  'acls',
  'users',
  'quotas',
  'schemas',
] as const;
export type Area = (typeof areas)[number];

/** `unchecked` is something that could not be compared. A `note` does not change the result. */
export const findingKinds = ['difference', 'unchecked', 'lag', 'note'] as const;
export type FindingKind = (typeof findingKinds)[number];

export type ComparisonResult = 'equal' | 'different' | 'incomplete' | 'lagging';

export interface Finding {
  readonly kind: FindingKind;
  /** `clusters` is for findings about a whole side, such as a failed login. */
  readonly area: Area | 'clusters';
  /** A name for people, such as `orders-3`. Like `message`, it may contain any text of users. */
  readonly subject: string;
  readonly message: string;
  readonly topic?: string;
  readonly partition?: number;
  readonly offset?: number;
  readonly group?: string;
  /** The reason for lag. */
  readonly cause?: 'behind' | 'retention' | 'compaction';
}

export interface AreaSummary {
  readonly area: Area;
  readonly result: ComparisonResult | 'skipped';
  /** Number of topics, settings, records, committed offsets, rules, credentials, quotas or versions of schemas that were compared. */
  readonly compared: number;
  readonly counts: Readonly<Record<FindingKind, number>>;
}

export interface ComparisonReport {
  readonly result: ComparisonResult;
  readonly records: 'all' | 'sample' | 'skipped';
  readonly areas: readonly AreaSummary[];
  /** Sorted by kind, area and subject. */
  readonly findings: readonly Finding[];
  /** Number of findings that are counted, but are not in `findings`. */
  readonly unlisted: number;
}

export const listedMax = 100;

interface Tally {
  compared: number;
  readonly counts: Record<FindingKind, number>;
  readonly listed: Record<FindingKind, Finding[]>;
}

function resultOf(tallies: readonly Tally[]): ComparisonResult {
  const has = (kind: FindingKind): boolean => tallies.some(({ counts }) => counts[kind] > 0);
  if (has('difference')) return 'different';
  if (has('unchecked')) return 'incomplete';
  return has('lag') ? 'lagging' : 'equal';
}

function bySubject(left: Finding, right: Finding): number {
  const leftName = left.group ?? left.topic ?? left.subject;
  const rightName = right.group ?? right.topic ?? right.subject;
  if (leftName !== rightName) return leftName < rightName ? -1 : 1;
  if (left.topic !== right.topic) return (left.topic ?? '') < (right.topic ?? '') ? -1 : 1;
  return (left.partition ?? 0) - (right.partition ?? 0);
}

export class Findings {
  readonly #tallies = new Map<Finding['area'], Tally>();

  add(finding: Finding): void {
    const { counts, listed } = this.#tally(finding.area);
    counts[finding.kind]++;
    if (listed[finding.kind].length < listedMax) listed[finding.kind].push(finding);
  }

  /** Counts a finding without keeping it. */
  addUnlisted(area: Area, kind: FindingKind): void {
    this.#tally(area).counts[kind]++;
  }

  addCompared(area: Area, count: number): void {
    this.#tally(area).compared += count;
  }

  compared(area: Area): number {
    return this.#tally(area).compared;
  }

  /** The report has the area `schemas` only with `hasRegistries`. */
  report(skipped: readonly Area[], readsAll: boolean, hasRegistries = false): ComparisonReport {
    const tallies = (['clusters', ...areas] as const).map((area) => this.#tally(area));
    const findings = findingKinds.flatMap((kind) =>
      tallies.flatMap(({ listed }) => listed[kind].toSorted(bySubject)),
    );
    const total = tallies.flatMap(({ counts }) => Object.values(counts)).reduce((sum, count) => sum + count);
    const scope = readsAll ? 'all' : 'sample';
    return {
      result: resultOf(tallies),
      records: skipped.includes('records') ? 'skipped' : scope,
      areas: areas
        .filter((area) => area !== 'schemas' || hasRegistries)
        .map((area) => {
          const tally = this.#tally(area);
          const result = skipped.includes(area) ? 'skipped' : resultOf([tally, this.#tally('clusters')]);
          return { area, result, compared: tally.compared, counts: tally.counts };
        }),
      findings,
      unlisted: total - findings.length,
    };
  }

  #tally(area: Finding['area']): Tally {
    let tally = this.#tallies.get(area);
    if (tally === undefined) {
      tally = {
        compared: 0,
        counts: { difference: 0, unchecked: 0, lag: 0, note: 0 },
        listed: { difference: [], unchecked: [], lag: [], note: [] },
      };
      this.#tallies.set(area, tally);
    }
    return tally;
  }
}
