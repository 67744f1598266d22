/**
 * `make bench-report`: writes the figures of the README and the pages again from bench/results.json, without a
 * measurement. Run it after a change in bench/rows or bench/pages. `--check` writes nothing, and fails if a file is not up to date.
 */
import { readKept } from './kept-results.ts';
import { staleFiles, writePages } from './pages/pages.ts';

const kept = await readKept();
if (kept.results.length === 0) throw new Error('bench/results.json is empty: run `make bench` first');
if (process.argv.includes('--check')) {
  for (const path of await staleFiles(kept)) {
    process.stderr.write(`${path} is not up to date: run \`make bench-report\`\n`);
    process.exitCode = 1;
  }
} else {
  await writePages(kept);
}
