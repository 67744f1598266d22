/** The files of examples/kubernetes, and the tests that apply them. */
import { join } from 'node:path';
import { test } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { root } from '../../support/repository.ts';

export const examplesFolder: string = join(root, 'examples/kubernetes');

export const fileOf = (name: string): string => join(examplesFolder, name);

/** Files that have a test. */
export const testedFiles: Set<string> = new Set();

/** Defines a test that applies these files. */
export function example(
  files: readonly string[],
  behaviour: string,
  skipped: string | false,
  body: () => Promise<void>,
): void {
  for (const file of files) testedFiles.add(file);
  test(`${files.join(', ')}: ${behaviour}`, { skip: skipped }, body);
}

/** The same for files that need several brokers of their own. Only the long form has their tests. */
export const longExample: typeof example = (files, ...rest) =>
  longStory(files, () => example(files, ...rest));

/** Only the long form defines this story. `files` are the examples that it applies. */
export function longStory(files: readonly string[], define: () => void): void {
  if (isLongForm) define();
  else for (const file of files) testedFiles.add(file);
}
