/** Chooses the files of a run, and tells which edges the run has proved. The choice depends only on the arguments and on the files. */
import { type Edge, edges } from './edges.ts';
import { filesOf, isInside, isLong, quickFiles, testFiles } from './suites.ts';

export interface Selection {
  readonly files: readonly string[];
  /** The edges that the run leaves out, because they have passed with the same files. */
  readonly leftOut: readonly Edge[];
  /** The arguments that name no test file. */
  readonly unknown: readonly string[];
}

/** `asked` has `quick`, `rest`, `core`, folders, files or globs. Only the short form of `rest` leaves out the edges in `unchanged`. */
export function select(asked: readonly string[], isLongForm: boolean, unchanged: readonly Edge[]): Selection {
  const leftOut = asked.includes('rest') && !isLongForm ? unchanged : [];
  const isLeftOut = (path: string): boolean =>
    leftOut.some(({ suite, always }) => isInside(path, suite) && !always.includes(path));
  const filesOfName = (name: string): string[] => {
    if (name === 'quick') return quickFiles();
    if (name === 'core')
      return testFiles().filter((path) => !edges.some(({ suite }) => isInside(path, suite)));
    if (name !== 'rest') return filesOf(name);
    const quick = new Set(quickFiles());
    return testFiles().filter((path) => !quick.has(path) && !isLeftOut(path));
  };
  const found = asked.map((name) => filesOfName(name).filter((path) => isLongForm || !isLong(path)));
  return {
    files: [...new Set(found.flat())],
    leftOut,
    unknown: asked.filter((_, at) => found[at]!.length === 0),
  };
}

/** True if each file that CI has for the edge is among those that have passed without a skip. */
export function isProved({ suite }: Edge, passedFiles: ReadonlySet<string>): boolean {
  const files = filesOf(suite).filter((path) => !isLong(path));
  return files.length > 0 && files.every((path) => passedFiles.has(path));
}
