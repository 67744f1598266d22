/** Bundles `caudal/testing` into dist/, as an ES module and as CommonJS, each with its types. It runs on the Node of the user. */
import { readFileSync, writeFileSync } from 'node:fs';
import { build } from 'rolldown';
import { isolatedDeclarationSync } from 'rolldown/experimental';

const entry = 'cli/testing/testing.ts';

export async function buildTesting(): Promise<void> {
  const { code, errors } = isolatedDeclarationSync(entry, readFileSync(entry, 'utf8'));
  if (errors.length > 0) throw new Error(`${entry}: ${errors.map(({ message }) => message).join('; ')}`);
  if (/^import /m.test(code)) throw new Error(`the declarations of ${entry} refer to another file`);
  for (const [format, letter] of [
    ['esm', 'm'],
    ['cjs', 'c'],
  ] as const) {
    await build({
      input: entry,
      platform: 'node',
      transform: { target: 'node20' },
      output: { file: `dist/testing.${letter}js`, format, strict: true },
    });
    // The configuration of the user may lack the types of `await using`.
    writeFileSync(`dist/testing.d.${letter}ts`, `/// <reference lib="esnext.disposable" />\n${code}`);
  }
}
