/**
 * Costs that are the same on every machine, such as bytes and calls, each with the place that caused it. A budget sets their limits.
 * So a test can fail for a slower broker without a clock.
 */
import assert from 'node:assert/strict';

/** The limit of each cost. The limit of a cost that is not named is 0. */
export type Budget = Readonly<Record<string, number>>;

/** Number of sources in a message, for each cost. */
const sourcesMax = 10;

/** A mean over several requests is a fraction. */
const rounded = (amount: number): string => String(Math.round(amount * 10) / 10);

export class Costs {
  readonly #bySource = new Map<string, Map<string, number>>();

  /** `source` is a place in the code, or a part of the program. */
  add(name: string, amount: number, source: string): void {
    let sources = this.#bySource.get(name);
    if (sources === undefined) this.#bySource.set(name, (sources = new Map()));
    sources.set(source, (sources.get(source) ?? 0) + amount);
  }

  total(name: string): number {
    return (
      this.#bySource
        .get(name)
        ?.values()
        .reduce((sum, part) => sum + part, 0) ?? 0
    );
  }

  /** Fails if a cost exceeds its limit. The message lists all costs, and the largest sources of those that are too high. */
  assertWithin(budget: Budget): void {
    const exceeded: string[] = [];
    const others: string[] = [];
    for (const [name, sources] of this.#bySource) {
      const limit = budget[name] ?? 0;
      const amount = sources.values().reduce((sum, part) => sum + part, 0);
      const line = `${name}: ${rounded(amount)}, limit ${limit}`;
      if (amount <= limit) {
        others.push(line);
        continue;
      }
      const largest = [...sources].sort(([, a], [, b]) => b - a).slice(0, sourcesMax);
      exceeded.push(line, ...largest.map(([source, part]) => `${rounded(part).padStart(12)}  ${source}`));
    }
    const message = [
      'over budget (see "Budgets" in docs/internals/testing.md)',
      ...exceeded,
      'within budget',
      ...others,
    ];
    assert.ok(exceeded.length === 0, message.join('\n'));
  }
}
