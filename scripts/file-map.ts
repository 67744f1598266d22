/**
 * `node scripts/file-map.ts [FOLDER...]` prints every file by folder, with the first sentence of its header. This is not a page of
 * docs/, because each new file would change it.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { layerOf } from '../test/rules/tidy/layers.ts';
import { root, trackedPaths } from '../test/support/repository.ts';

const mapped = /^(common|broker|client|operator|console|cli|scripts|bench|test|examples)\/.*\.tsx?$/;
const leftOut = /\.test\.ts$|\.contract\.ts$|\/generated\/|\/vectors\//;

/** Returns the first sentence of the header. */
export function firstSentence(text: string): string {
  const lines = text.replace(/^#!.*\n/, '').split('\n');
  const header: string[] = [];
  for (const line of lines) {
    const comment = /^\s*(?:\/\/|\/\*\*?|\*\/?)\s?(.*?)\s*(?:\*\/)?$/.exec(line)?.[1];
    if (comment === undefined || (comment === '' && header.length > 0)) break;
    if (comment !== '') header.push(comment);
    if (line.includes('*/')) break;
  }
  const whole = header.join(' ');
  return /^.*?\.(?=\s|$)/.exec(whole)?.[0] ?? whole;
}

function heading(folder: string, files: readonly string[]): string {
  const colours = new Set(
    files.map((file) => layerOf(file)?.colour).filter((colour) => colour !== undefined),
  );
  return colours.size === 0 ? folder : `${folder} (${[...colours].sort().join(', ')})`;
}

function printMap(wanted: readonly string[]): void {
  const isWanted = (path: string): boolean =>
    wanted.length === 0 || wanted.some((folder) => path.startsWith(`${folder.replace(/\/$/, '')}/`));
  const files = trackedPaths().filter((path) => mapped.test(path) && !leftOut.test(path) && isWanted(path));
  for (const [folder, inside] of Map.groupBy(files, (path) => dirname(path))) {
    console.log(`${heading(folder, inside)}\n`);
    for (const path of inside)
      console.log(
        `${path.slice(folder.length + 1)}: ${firstSentence(readFileSync(join(root, path), 'utf8'))}`,
      );
    console.log();
  }
}

if (import.meta.main) printMap(process.argv.slice(2));
