/**
 * Rules for files: length, header, names, no barrel files, tests with assertions, no references to paths outside the repository.
 */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isGenerated, isTest, isTypeScript, root, type SourceFile } from '../../support/repository.ts';
import { blanked } from '../../support/source-text.ts';

export const fileLinesMax = 500;

/** Files that may be longer, each with its one job. A split would spread one state over several files. */
export const longFiles: Readonly<Record<string, string>> = {
  'broker/core/raft/raft-node.ts': 'the state machine of Raft',
  'broker/log/wal/write-ahead-log.ts': 'the life of a write group',
  'broker/server/connection/connection.ts': 'the states of a client connection',
};

export function tooLong({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path) || isGenerated(path) || path in longFiles) return [];
  const lines = text.trimEnd().split('\n').length;
  return lines > fileLinesMax ? [`${path}: ${lines} lines, ${fileLinesMax} are the limit`] : [];
}

export function withoutHeader({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path)) return [];
  const first = text.replace(/^#!.*\n/, '').trimStart();
  return first.startsWith('//') || first.startsWith('/*') ? [] : [`${path}: it has no header comment`];
}

/** Lower-case letters and digits, separated by hyphens; dots before extensions. */
const kebab = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.[a-z0-9-]+)*$/;

export function badName({ path }: SourceFile): string[] {
  if (!isTypeScript(path)) return [];
  const wrong = path.split('/').filter((part) => !kebab.test(part));
  return wrong.length === 0 ? [] : [`${path}: ${wrong.join(', ')} is not kebab-case`];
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
  const registers = /\b(?:test|it|describe|suite|scenario|scenarioWith|mirrorStory|copyStory)\b[^;]*\(/.test(
    code,
  );
  const violations: string[] = [];
  // A suite that several adaptors share is in a file with the extension `.contract.ts`. A long test may run a test file beside
  // it on another broker, and this rule checks that file.
  const isShared = /from '[^']*\.contract\.ts'|^await import\('\.\/[\w-]+\.test\.ts'\);/m.test(text);
  if (!asserts && !isShared) violations.push(`${path}: it asserts nothing`);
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

/** Paths that do not exist in a clone. They are written in two parts, so that this file does not match. */
const outsidePaths: readonly RegExp[] = [
  ['/wo', 'rk/'],
  ['../sha', 'red'],
  ['sha', 'red/tools'],
  ['sha', 'red/design'],
  ['sha', 'red/data'],
  ['/ho', 'me/'],
  ['/ro', 'ot/'],
].map((halves) => new RegExp(`(?<![\\w.])${halves.join('').replaceAll('.', '\\.')}`));

export function outsideReferences({ path, text }: SourceFile): string[] {
  return text.split('\n').flatMap((line, index) => {
    const found = outsidePaths.map((place) => place.exec(line)?.[0]).find((place) => place !== undefined);
    return found === undefined ? [] : [`${path}:${index + 1}: ${found} does not exist in a clone`];
  });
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
