/** Rules for folders: their names, the number of their files, what the tests in them may need, where shared test code lives, and who may use it. */
import { posix } from 'node:path';

import { resolveImport } from './layers.ts';
import { isGenerated, isOutsideLayers, isTest, type SourceFile } from '../../support/repository.ts';
import { blanked, importsOf } from '../../support/source-text.ts';

export const folderFilesMax = 25;

/** Folders of the product that need subfolders. Tests do not count. */
export function crowdedFolders(paths: readonly string[]): string[] {
  const sources = paths.filter((path) => !isOutsideLayers(path) && !isGenerated(path));
  return [...Map.groupBy(sources, (path) => posix.dirname(path))]
    .filter(([, files]) => files.length > folderFilesMax)
    .map(([folder, files]) => `${folder}: ${files.length} source files, ${folderFilesMax} are the limit`);
}

/** Folders whose path is not in kebab-case. The linter checks only the name of a file. */
export const misnamedFolders = (paths: readonly string[]): string[] =>
  [...new Set(paths.map((path) => posix.dirname(path)))].filter(
    (folder) => folder !== '.' && !/^[a-z0-9]+(?:[-./][a-z0-9]+)*$/.test(folder),
  );

const brokerProcess = /^test\/support\/(?:caudal|peer)\.ts$/;
const foreignProgram = /^test\/support\/programs\//;
const kubernetes = /^test\/support\/kubernetes\/(?:api-server|cluster|tools)\.ts$/;

/** The top folders of test/, each with the support files that its tests must not load. */
const mustNotLoad: Readonly<Record<string, readonly RegExp[]>> = {
  sim: [brokerProcess, foreignProgram, kubernetes],
  process: [foreignProgram, kubernetes],
  clients: [kubernetes],
  kubernetes: [],
  rules: [],
  support: [],
};

/** These files use Apache Kafka only with `CAUDAL_PEER=kafka`, or only a part of the files that they import. */
const optional: ReadonlySet<string> = new Set(['test/support/peer.ts', 'test/support/broker-network.ts']);

function loadedBy({ path, text }: SourceFile): string[] {
  const imports = blanked(text, 'comments').matchAll(/^import (?!type)[^;]*?'(\.[^']+)';/gm);
  return Array.from(imports, ([, name]) => resolveImport(path, name!)).filter((to) => to.startsWith('test/'));
}

/** Tests that need more than the name of their top folder says. */
export function misplacedTests(files: readonly SourceFile[]): string[] {
  const tests = files.filter(({ path }) => path.startsWith('test/'));
  const graph = new Map(tests.map((file) => [file.path, optional.has(file.path) ? [] : loadedBy(file)]));
  return [...graph.keys()].filter(isTest).flatMap((path) => {
    const banned = mustNotLoad[path.split('/')[1]!];
    if (banned === undefined) return [`${path}: it is in none of ${Object.keys(mustNotLoad).join(', ')}`];
    const reached = new Set([path]);
    for (const from of reached) for (const to of graph.get(from) ?? []) reached.add(to);
    const found = [...reached].find((to) => banned.some((pattern) => pattern.test(to)));
    return found === undefined ? [] : [`${path}: a test in this folder must not load ${found}`];
  });
}

/** What a top folder of test/ may import from the others, besides test/support. */
const mayBorrow: Readonly<Record<string, readonly string[]>> = {
  // Simulated machines and parts in memory.
  support: ['test/sim/world/'],
  process: ['test/sim/'],
  rules: ['test/sim/'],
  // The builds of earlier releases with their data, and the Topic controller with Kubernetes in memory.
  clients: ['test/sim/', 'test/process/releases/', 'test/process/operator/topic-operator.ts'],
  // The drivers of foreign programs.
  kubernetes: ['test/sim/', 'test/clients/'],
};

/** Imports of test code that belongs in test/support, because another top folder of test/ uses it. */
export function borrowedHelpers({ path, text }: SourceFile): string[] {
  const [top, folder = ''] = path.split('/');
  if (top !== 'test') return [];
  const allowed = [`test/${folder}/`, 'test/support/', ...(mayBorrow[folder] ?? [])];
  return importsOf(text)
    .filter((name) => name.startsWith('.'))
    .map((name) => resolveImport(path, name))
    .filter((to) => to.startsWith('test/') && !allowed.some((prefix) => to.startsWith(prefix)))
    .map((to) => `${path}: ${to} is shared, so it belongs in test/support`);
}

const usersTargets = ['dist/caudal.js', 'run', 'cluster', 'image', 'example-image', 'deploy', 'undeploy'];
const usersFiles = ['Dockerfile', 'skaffold.yaml', '.github/workflows/release.yml'];

/** The files of test/ that building, deploying or releasing would run, directly or through the imports of a script. */
export function testCodeForUsers(files: readonly SourceFile[]): string[] {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  const makefile = texts.get('Makefile')!;
  const variable = (name: string): string =>
    new RegExp(`^${name} *[:?]?=(?:.*\\\\\n)*.*`, 'm').exec(makefile)?.[0] ?? '';
  const recipes = usersTargets
    .flatMap((target) => new RegExp(`^${target}:.*(?:\n\t.*)*`, 'm').exec(makefile) ?? [])
    .map((recipe) => recipe.replace(/\$\((?:call )?(\w+)/g, (_, name: string) => variable(name)));
  const commands = [...recipes, ...usersFiles.map((path) => texts.get(path) ?? '')].join('\n');
  const reached = new Set(commands.match(/\b(?:scripts|test)\/[\w/-]+\.(?:ts|sh|c?js)\b/g));
  for (const from of reached)
    for (const name of importsOf(from.startsWith('scripts/') ? (texts.get(from) ?? '') : ''))
      if (name.startsWith('.')) reached.add(resolveImport(from, name));
  return [...reached].filter((path) => path.startsWith('test/'));
}
