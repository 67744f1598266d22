/** Writes the generated parts of docs/. With `--check`, it writes nothing and fails if a page is stale. */
import { readFile, writeFile } from 'node:fs/promises';

import { cliPage } from './cli-docs.ts';
import { configPage } from './config-docs.ts';
import { freshPage, type GeneratedPage, pagePath } from './generated-page.ts';
import { limitPage } from './limit-docs.ts';
import { metricPage } from './metric-docs.ts';
import { protocolPage } from './protocol-docs.ts';
import { releaseCheckPage } from './release/results-page.ts';
import { resourcePage } from './resource-docs.ts';

const pages: readonly GeneratedPage[] = [
  cliPage,
  protocolPage,
  configPage,
  metricPage,
  limitPage,
  resourcePage,
  releaseCheckPage,
];

for (const page of pages) {
  const path = pagePath(page.file);
  const present = await readFile(path, 'utf8');
  const fresh = await freshPage(page, present);
  if (fresh === present) continue;
  if (process.argv.includes('--check')) {
    process.stderr.write(`run \`make generate\`: docs/${page.file}\n`);
    process.exitCode = 1;
  } else await writeFile(path, fresh);
}
