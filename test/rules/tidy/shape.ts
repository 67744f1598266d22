/** Rules for files: a header, no barrel files, tests with assertions, no unfinished work, no paths outside the clone. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isGenerated, isTest, isTypeScript, root, type SourceFile } from '../../support/repository.ts';
import { blanked, lineAt } from '../../support/source-text.ts';

export function withoutHeader({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path)) return [];
  const first = text.replace(/^#!.*\n/, '').trimStart();
  return first.startsWith('//') || first.startsWith('/*') ? [] : [`${path}: it has no header comment`];
}

/** A file that only re-exports hides the import graph. */
export function barrel({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path)) return [];
  if (posix.basename(path) === 'index.ts') return [`${path}: name the file after its content`];
  const code = blanked(text, 'comments').trim();
  const onlyExports =
    code !== '' && code.replace(/export\s+(?:type\s+)?(?:\*|\{[^}]*\})[^;]*from[^;]*;/g, '').trim() === '';
  return onlyExports ? [`${path}: it only re-exports; import from the original file`] : [];
}

export function withoutAssertions({ path, text }: SourceFile): string[] {
  if (!isTest(path)) return [];
  const code = blanked(text, 'comments and texts');
  const asserts = /\bassert\w*(?:\.\w+)*\s*[(<]|\.assert\.|\bexpect\w*\s*\(/.test(code);
  const registers =
    /\b(?:test|it|describe|suite|scenario|scenarioWith|mirrorStory|copyStory|repairStory)\b[^;]*\(/.test(
      code,
    );
  const violations: string[] = [];
  // A suite that several adaptors share is in a file with the extension `.contract.ts`. A long test may run a test file beside
  // it on another broker, and this rule checks that file. The stories of a simulation may have their assertions in `stories.ts`.
  const isShared = /from '[^']*\.contract\.ts'|^await import\('\.\/[\w-]+\.test\.ts'\);/m.test(text);
  const hasStories = /^import (?:\* as stories|\{ stories \}) from '\.\/stories\.ts';/m.test(text);
  if (!asserts && !isShared && !hasStories) violations.push(`${path}: it asserts nothing`);
  if (!registers && !isShared) violations.push(`${path}: it has no test`);
  if (/\b(?:test|it|describe|suite)\.(?:skip|todo)\b|\bskip:\s*true\b|\.skip\(\s*\)/.test(code))
    violations.push(`${path}: a skip needs a reason`);
  return violations;
}

/** Finds waits for an output event. If the event came before the wait began, the test would hang. */
export function waitsForAnEvent({ path, text }: SourceFile): string[] {
  const found = /\bonce\([^;]*?,\s*'(?:data|line|readable|message)'\s*\)/.exec(blanked(text, 'comments'));
  return found === null ? [] : [`${path}: collect the output and wait for a state, not by ${found[0]}`];
}

/** The markers of a merge conflict count too. The linter would only search the comments of TypeScript. */
export function unfinishedWork({ path, text }: SourceFile): string[] {
  return [...text.matchAll(/\b(?:TODO|FIXME|XXX)\b|^(?:<{7}|>{7}) /gm)].map(
    ({ index }) => `${path}:${lineAt(text, index)}: finish the work, or open an issue`,
  );
}

/** A relative path that begins by going up, or an absolute path. */
const pathInText = /(?<![\w.:/~}*)>\]\\-])(?:\.\.)?(?:\/[\w.-]+)+\/?/g;
const inHomeFolder = /^\/(?:home|Users|root)\//;
/** Only the image and the system have pages or programs at a fixed place. */
const foreignSource = /^\/(?!app\/|etc\/|opt\/|usr\/).+\/.+\.(?:md|py|sh|ts)\.?$/;

/** Finds paths that leave the clone: those that climb above its root, and absolute ones of somebody's machine. */
export function outsideReferences({ path, text }: SourceFile): string[] {
  const leavesClone = (found: string): boolean =>
    found.startsWith('/')
      ? inHomeFolder.test(found) || foreignSource.test(found)
      : posix.join(posix.dirname(path), found).startsWith('../');
  return [...text.matchAll(pathInText)]
    .filter(([found]) => leavesClone(found))
    .map((found) => `${path}:${lineAt(text, found.index)}: ${found[0]} does not exist in a clone`);
}

/** Relative links in a Markdown file whose target does not exist. `exists` takes a path from the root. */
export function deadLinks(
  { path, text }: SourceFile,
  exists: (path: string) => boolean = (target) => existsSync(join(root, target)),
): string[] {
  if (!path.endsWith('.md')) return [];
  const prose = text.replace(/```[\s\S]*?```/g, '').replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\(\s*<?([^)\s>]+)/g)].flatMap((match) => {
    const target = match[1]!.replace(/#.*$/, '');
    if (target === '' || /^[a-z]+:/.test(target)) return [];
    const resolved = target.startsWith('/')
      ? target.slice(1)
      : posix.join(posix.dirname(path), decodeURI(target));
    return exists(resolved) && !resolved.startsWith('..') ? [] : [`${path}: ${match[1]!} does not exist`];
  });
}

/** Names of exported types that two files of one program declare. A reader could not know which one is meant. */
export function typesOfOneName(files: readonly SourceFile[]): string[] {
  const places = new Map<string, string[]>();
  for (const { path, text } of files) {
    if (isTest(path) || isGenerated(path)) continue;
    // The broker uses all of common/.
    const program = path.split('/', 1)[0]!.replace('common', 'broker');
    const types = blanked(text, 'comments and texts').matchAll(
      /^export (?:abstract )?(?:class|interface|type) (\w+)/gm,
    );
    for (const [, name] of types) {
      const key = `${program}: ${name}`;
      places.set(key, [...(places.get(key) ?? []), path]);
    }
  }
  return [...places]
    .filter(([, paths]) => paths.length > 1)
    .map(([key, paths]) => `${key} is in ${paths.join(' and ')}`);
}
