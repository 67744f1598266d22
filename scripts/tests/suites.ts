/**
 * Finds the test files, and puts them into processes. A suite is a folder, and has its name. A file that ends in `.long.test.ts` runs only
 * in the long form.
 */
import { globSync, readFileSync } from 'node:fs';
import { normalize } from 'node:path';
import type { Job, Weight } from './side-by-side.ts';

const sourceFolders = 'common,broker,client,operator,console,cli,scripts,bench';

/** The files of `make test`. They need only Node and the packages of npm, and none judges by time. `.ci/bare-test` proves the first. */
export const quick: readonly string[] = [
  `{${sourceFolders}}/**/!(smoke).test.ts`,
  'test/rules/**/*.test.ts',
  'test/support/{project-files,mutation/planted-bug}.test.ts',
  'test/sim/{storage/storage-short,product/product-short,undelete/short-stories,remote/topic-restore}.test.ts',
  'test/sim/{readers/growth,ordering/barriers,stories/near-reads,balance/stories}.test.ts',
  'test/sim/{repairs/repairs,stories/damaged-ranges}.test.ts',
  'test/sim/transactions/{txn-machine,txn-shard}.test.ts',
  'test/sim/{mirror/copy/records,mirror/forward/faults,cli/compare/records}.test.ts',
  'test/sim/{access/groups,registry/cluster,metrics/client-telemetry}.test.ts',
  'test/sim/operator/{schema-tenancy,mirror,broker-cluster-sign-on}.test.ts',
  'test/process/traps/{fetch,produce-batches,transactions}.test.ts',
  'test/process/{cluster/failover,cluster/npm-clients,chaos/two-kills,hostile/frames-short}.test.ts',
  'test/process/{contract/schema-checks,registry/http,console/safety,testing/one-broker}.test.ts',
  'test/clients/golden/!(java-reads).test.ts',
  'test/clients/groups/{kafka-comparison,consumer-comparison}.test.ts',
  'test/clients/{metrics/running-broker,conformance/npm-clients,examples/examples-short}.test.ts',
];

/** Files that are in none of these lists are light. See `Weight`. */
export const weights: readonly (readonly [Weight, readonly string[]])[] = [
  [
    'alone',
    [
      'test/kubernetes/e2e/**/*.test.ts',
      'test/process/sasl/failing-logins.long.test.ts',
      'test/clients/aged/*.long.test.ts',
    ],
  ],
  ['filler', ['test/sim/**/*.test.ts']],
  [
    'heavy',
    [
      'test/clients/cluster/**/!(features|kafka-cluster|zones).test.ts',
      'test/clients/{sickness,accidents,damage}/*.test.ts',
      'test/clients/{mirror,ecosystem/flink,ecosystem/spark,ecosystem/large-batches}/*.long.test.ts',
      'test/clients/conformance/{matrix,cluster-matrix.long}.test.ts',
      'test/clients/share/{cluster,mixed-cluster.long}.test.ts',
      'test/clients/{chaos/kill,groups/kill,transactions/exactly-once,releases/rolling}.test.ts',
      'test/kubernetes/operator/any-order.long.test.ts',
    ],
  ],
];

/** A short test spends most of its time on loading modules. So this many unit tests, or simulations, share a process. */
const filesPerProcess = { unit: 80, simulation: 80 };
/** A simulation with such a line changes a module for all tests of its process. So it gets a process of its own. */
const changesProcess = /^(?:before|after|beforeEach|afterEach|mock\.\w+)\(/m;

export interface TestJob extends Job {
  readonly files: readonly string[];
  /** True in a run without heavy jobs, such as `make test`. On a busy machine, a filler of low priority would end long after the others. */
  readonly keepsPriority?: boolean;
}

export const isLong = (path: string): boolean => path.endsWith('.long.test.ts');
export const isInside = (path: string, place: string): boolean =>
  path === place || path.startsWith(`${place}/`);

/** The folder under which the runner sums up a file, such as `broker` or `test/sim/mirror`. */
export const suiteOf = (path: string): string =>
  path
    .split('/')
    .slice(0, -1)
    .slice(0, path.startsWith('test/') ? 3 : 1)
    .join('/');

/** All test files, also those of the long form. */
export const testFiles = (): string[] =>
  globSync(`{${sourceFolders},test}/**/*.test.ts`, { exclude: ['**/node_modules'] }).sort();

export const quickFiles = (): string[] =>
  [...new Set(globSync([...quick]))].filter((path) => !isLong(path)).sort();

/** The test files of `quick`, `rest`, a folder, a file or a glob. A file outside of the project is taken as it is. */
export function filesOf(name: string, isLongForm: boolean): string[] {
  return allFilesOf(name).filter((path) => isLongForm || !isLong(path));
}

function allFilesOf(name: string): string[] {
  if (name === 'quick') return quickFiles();
  const all = testFiles();
  if (name === 'rest') return [...new Set(all).difference(new Set(quickFiles()))];
  return globSync(normalize(name)).flatMap((place) =>
    /\.test\.\w+$/.test(place) ? [place] : all.filter((path) => isInside(path, place)),
  );
}

/** In the long form, each file has its own process, so that all processors get work. */
export function jobsOf(files: readonly string[], isLongForm: boolean): TestJob[] {
  const lists = weights.map(([weight, globs]) => ({ weight, paths: new Set(globSync([...globs])) }));
  const jobOf = (paths: readonly string[]): TestJob => ({
    files: paths,
    weight: lists.find((list) => list.paths.has(paths[0]!))?.weight ?? 'light',
  });
  const {
    unit = [],
    simulation = [],
    own = [],
  } = Object.groupBy(files, (path) => (isLongForm ? 'own' : processOf(path)));
  const jobs = [
    ...inGroups(unit, filesPerProcess.unit),
    ...inGroups(simulation, filesPerProcess.simulation),
    ...own.map((path) => [path]),
  ].map(jobOf);
  const keepsPriority = jobs.every(({ weight }) => weight === 'light' || weight === 'filler');
  return jobs.map((job) => ({ ...job, keepsPriority }));
}

function processOf(path: string): 'unit' | 'simulation' | 'own' {
  if (isInside(path, 'test/sim'))
    return changesProcess.test(readFileSync(path, 'utf8')) ? 'own' : 'simulation';
  const isUnit = sourceFolders.split(',').some((folder) => isInside(path, folder));
  return isUnit && path !== 'bench/smoke.test.ts' ? 'unit' : 'own';
}

const inGroups = (paths: readonly string[], size: number): string[][] =>
  Array.from({ length: Math.ceil(paths.length / size) }, (_, at) => paths.slice(at * size, (at + 1) * size));
