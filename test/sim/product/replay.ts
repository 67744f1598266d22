/** The shell command that repeats a run of the whole product. */

export const quoted = (word: string): string => (/^\w+$/.test(word) ? word : `'${word}'`);

export const replayOf = (seed: number, words: readonly string[]): string =>
  ['node test/sim/product/explore.ts', seed, 0, ...words.map(quoted)].join(' ');
