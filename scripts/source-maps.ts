// The source maps of the bundle. They are not in the package: a release publishes them beside it.
// They slow the build down, so it writes them only with SOURCE_MAPS=1. The code is the same without them.
//
// `node scripts/source-maps.ts [FOLDER] < TRACE` prints a stack trace or a log with the positions of the source.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { OutputChunk, OutputOptions } from 'rolldown';

export const mapsFolder = 'build/source-maps';

/** The code does not name its map. A map has paths from the root of the project, and no source text. */
export const mapOptions: OutputOptions = {
  sourcemap: process.env['SOURCE_MAPS'] === '1' && 'hidden',
  sourcemapExcludeSources: true,
  sourcemapPathTransform: (path) => path.replace(/^(?:\.\.\/)+/, ''),
};

export function writeMaps(chunks: readonly OutputChunk[]): void {
  if (mapOptions.sourcemap === false) return;
  mkdirSync(mapsFolder, { recursive: true });
  // A chunk that has only code of the bundler has no map.
  for (const { fileName, map } of chunks)
    if (map !== null) writeFileSync(join(mapsFolder, `${basename(fileName)}.map`), map.toString());
}

function mapIn(path: string): SourceMap | undefined {
  if (!existsSync(path)) return undefined;
  return new SourceMap(JSON.parse(readFileSync(path, 'utf8')) as SourceMapPayload);
}

/** A position without a map stays as it is. */
export function withSourcePositions(trace: string, folder: string): string {
  const maps = new Map<string, SourceMap | undefined>();
  const position = /(?<![^\s("])([^\s("]+\.js):(\d+):(\d+)/g;
  return trace.replace(position, (whole, file: string, line: string, column: string) => {
    if (!maps.has(file)) maps.set(file, mapIn(join(folder, `${basename(file)}.map`)));
    const entry = maps.get(file)?.findEntry(Number(line) - 1, Number(column) - 1);
    if (entry === undefined || !('originalSource' in entry)) return whole;
    return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
}

if (import.meta.main) {
  const folder = process.argv[2] ?? mapsFolder;
  if (!existsSync(folder)) throw new Error(`there are no source maps in ${folder}`);
  process.stdout.write(withSourcePositions(await text(process.stdin), folder));
}
