/** The tracked files of this checkout, with their text. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { projectFiles } from './project-files.ts';

export const root: string = join(dirname(fileURLToPath(import.meta.url)), '../..');

/** A file by its path from the root, with `/`, and its text. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

const isData = /^test\/golden\/vectors\/|\.(?:gz|png|ico|jar|bin)$/;

/** Returns the paths of all files of the project. It needs no Git. */
export const trackedPaths = (): string[] => projectFiles(root);

/** Returns all text files of the project. */
export function trackedFiles(): SourceFile[] {
  return trackedPaths()
    .filter((path) => !isData.test(path))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
}

export const isTypeScript = (path: string): boolean => /\.tsx?$/.test(path);
export const isGenerated = (path: string): boolean => path.startsWith('common/protocol/generated/');
export const isTest = (path: string): boolean => path.endsWith('.test.ts');
/** Tests, benchmarks, scripts and the linter's configuration may import anything. */
export const isOutsideLayers = (path: string): boolean =>
  isTest(path) || /^(?:test|bench|scripts)\//.test(path) || path === 'oxlint.config.ts';
