/** Keeps the CPU time that each test file has used in its last run on this machine. `make test-costs` prints the most expensive ones. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { suiteOf } from './suites.ts';

/** CPU seconds by test file. */
export type Costs = Readonly<Record<string, number>>;

const costsFile = 'build/test-costs.json';

function storedCosts(): Costs {
  const stored = existsSync(costsFile) ? (JSON.parse(readFileSync(costsFile, 'utf8')) as Costs) : {};
  return Object.fromEntries(Object.entries(stored).filter(([path]) => existsSync(path)));
}

export function storeCosts(costs: Costs): void {
  mkdirSync(dirname(costsFile), { recursive: true });
  writeFileSync(costsFile, JSON.stringify({ ...storedCosts(), ...costs }));
}

/** Lists the `count` most expensive files and suites, and the sum of all files. */
export function costTable(costs: Costs, count: number): string {
  const files = Object.entries(costs);
  const sumOf = (entries: typeof files): number => entries.reduce((sum, [, seconds]) => sum + seconds, 0);
  const suites = Array.from(
    Map.groupBy(files, ([path]) => suiteOf(path)),
    ([suite, entries]): [string, number] => [suite, sumOf(entries)],
  );
  const line = (seconds: number, name: string): string => `${seconds.toFixed(0).padStart(6)} s  ${name}`;
  const top = (entries: typeof files): string[] =>
    entries
      .toSorted(([, a], [, b]) => b - a)
      .slice(0, count)
      .map(([name, seconds]) => line(seconds, name));
  const total = line(sumOf(files), `of CPU time in all ${files.length} files`);
  return ['Files:', ...top(files), '', 'Suites:', ...top(suites), '', total].join('\n');
}

if (import.meta.main) {
  const costs = storedCosts();
  if (Object.keys(costs).length > 0) console.log(costTable(costs, 25));
  else {
    console.error('No test has run in this clone. Run `make test` or `make test-all` first.');
    process.exitCode = 1;
  }
}
