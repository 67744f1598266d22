/**
 * `make bench-report`: writes docs/performance.md again from bench/results.json, without a measurement. Run it after a change of texts
 * or targets in bench/rows. `--check` writes nothing, and fails when the report is not up to date.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { keptFiles, pageOf, readKept } from './kept-results.ts';

const sides = { theirs: 'kafka', ours: 'caudal' } as const;
const kept = await readKept(sides);
if (kept === undefined) throw new Error('bench/results.json does not exist: run `make bench` first');
const { report } = keptFiles(sides);
const fresh = await pageOf(sides, kept);
if (process.argv.includes('--check')) {
  if ((await readFile(report, 'utf8')) !== fresh) {
    process.stderr.write('docs/performance.md is not up to date: run `make bench-report`\n');
    process.exitCode = 1;
  }
} else await writeFile(report, fresh);
