/** Runs `caudal debug bundle`, and unpacks its archive with the system's tar. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { caudalCommand } from './caudal.ts';
import { mustRun, removeFolder, temporaryFolder } from './process.ts';

/** Returns the texts by their paths. */
export async function debugBundle(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Map<string, string>> {
  const { stdout } = await mustRun(caudalCommand, ['debug', 'bundle', '--file=-', ...args], {
    env,
    timeoutMs: 300_000,
  });
  const cwd = await temporaryFolder('debug');
  try {
    await mustRun('tar', ['-xzf', '-', '--strip-components=1'], { cwd, input: stdout });
    const paths = globSync('**', { cwd }).filter((path) => statSync(join(cwd, path)).isFile());
    return new Map(paths.map((path) => [path, readFileSync(join(cwd, path), 'utf8')]));
  } finally {
    await removeFolder(cwd);
  }
}

export const partsWith = (bundle: ReadonlyMap<string, string>, text: string): string[] =>
  [...bundle].filter(([, content]) => content.includes(text)).map(([path]) => path);

/** For a part that is missing, the error has the index with the reasons. */
export function partOf(bundle: ReadonlyMap<string, string>, path: string): string {
  const text = bundle.get(path);
  if (text === undefined) throw new Error(`the bundle lacks ${path}\n${bundle.get('index.json')}`);
  return text;
}
