// Builds the page of the console. Each page is a chunk. All CSS files of console/web become one style sheet, so no module imports CSS.

import { createHash } from 'node:crypto';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build, type OutputChunk } from 'rolldown';
import { mapOptions } from './source-maps.ts';

const hashed = (name: string, text: string): string =>
  `assets/${name.replace('.', `-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.`)}`;

/** Writes index.html and the gzipped assets into `folder`. Returns the chunks. */
export async function buildConsole(
  folder: string,
  entry = 'console/web/main.tsx',
): Promise<readonly OutputChunk[]> {
  const { output } = await build({
    input: entry,
    platform: 'browser',
    tsconfig: 'console/web/tsconfig.json',
    write: false,
    output: {
      ...mapOptions,
      format: 'esm',
      minify: true,
      comments: false,
      entryFileNames: 'assets/[name]-[hash].js',
      chunkFileNames: 'assets/[name]-[hash].js',
    },
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  // Later rules win, so those of the pages come last.
  const sheets = [
    'node_modules/uplot/dist/uPlot.min.css',
    'console/web/{ui,shell}/**/*.css',
    'console/web/pages/**/*.css',
  ];
  const css = sheets
    .flatMap((pattern) => globSync(pattern).sort())
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');
  const icon = readFileSync('console/web/shell/icon.svg', 'utf8');
  const cssName = hashed('style.css', css);
  const iconName = hashed('icon.svg', icon);
  const assets = new Map(chunks.map(({ fileName, code }) => [fileName, code]))
    .set(cssName, css)
    .set(iconName, icon);
  for (const [name, text] of assets) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, `${name}.gz`), gzipSync(text, { level: 9 }));
  }
  const html = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<base href="/">
<title>Caudal</title>
<link rel="icon" href="${iconName}">
<link rel="stylesheet" href="${cssName}">
<script type="module" src="${chunks.find(({ isEntry }) => isEntry)!.fileName}"></script>
<body><noscript>The console needs JavaScript.</noscript></body>
</html>
`;
  writeFileSync(join(folder, 'index.html'), html);
  return chunks;
}
