/**
 * The test suites, in the order in which they run. `quick` names the files that `make test` runs. `make test-rest` runs the others,
 * so `make test-all` runs each file once. Quick files need neither root nor Kubernetes.
 */
import { globSync } from 'node:fs';

interface Suite {
  readonly name: string;
  readonly files: readonly string[];
  readonly quick: 'all' | readonly string[];
  /** Number of files that run in one process (default 1); see shared-process.ts. */
  readonly together?: number;
}

export const suites: readonly Suite[] = [
  // First, because it takes longest. It is one file: several Kubernetes clusters at once would overload the machine.
  { name: 'e2e', files: ['test/e2e/**/*.test.ts'], quick: [] },
  // Must stand before `unit`, which includes its folder.
  { name: 'bench', files: ['bench/smoke.test.ts'], quick: [] },
  {
    name: 'unit',
    files: ['{broker,client,operator,cli,scripts,bench}/**/*.test.ts'],
    quick: 'all',
    together: 80,
  },
  {
    name: 'house rules',
    files: ['test/{tidy,docs}/**/*.test.ts', 'test/tidy.test.ts'],
    quick: 'all',
  },
  {
    name: 'ports',
    files: ['test/{contract,sim,env}/**/*.test.ts'],
    quick: [
      'test/{contract,sim}/*.test.ts',
      'test/env/planted-bug.test.ts',
      'test/sim/{cluster/cluster,raft/raft,formation/formation,ordering/ordering}.test.ts',
      'test/sim/{balance/random-clusters,readers/*,fold/stories,interleavings/*}.test.ts',
    ],
  },
  { name: 'budget', files: ['test/budget/**/*.test.ts'], quick: 'all' },
  {
    name: 'golden',
    files: ['test/golden/**/*.test.ts', 'test/metadata/**/*.test.ts'],
    quick: ['test/golden/*.test.ts', 'test/metadata/!(kafka-controller).test.ts'],
  },
  {
    name: 'access',
    files: ['test/access/**/*.test.ts'],
    quick: ['test/access/{attacks,cluster,coverage}.test.ts'],
  },
  { name: 'server', files: ['test/server/**/*.test.ts'], quick: 'all' },
  {
    name: 'sasl',
    files: ['test/sasl/**/*.test.ts'],
    quick: ['test/sasl/{login,before-login,own-client}.test.ts'],
  },
  {
    name: 'crash',
    files: ['test/crash/**/*.test.ts', 'test/log/**/*.test.ts'],
    quick: ['test/crash/store-crash-short.test.ts'],
  },
  {
    name: 'process',
    files: ['test/{process,metrics,admin,cli}/**/*.test.ts'],
    quick: [
      'test/process/{start-stop,local-cluster}.test.ts',
      'test/metrics/{running-broker,cluster}.test.ts',
      'test/cli/{topic,records}.test.ts',
    ],
  },
  { name: 'package', files: ['test/package/**/*.test.ts'], quick: [] },
  { name: 'testing', files: ['test/testing/*.test.ts'], quick: ['test/testing/one-broker.test.ts'] },
  { name: 'tls', files: ['test/tls/**/*.test.ts'], quick: ['test/tls/listener.test.ts'] },
  {
    name: 'traps',
    files: ['test/traps/**/*.test.ts'],
    quick: ['test/traps/{fetch,produce-batches,idempotence,transactions,monitoring}.test.ts'],
  },
  {
    name: 'groups',
    files: ['test/groups/**/*.test.ts'],
    quick: ['test/groups/{kafka-comparison,consumer-comparison,versions}.test.ts'],
  },
  {
    name: 'transactions',
    files: ['test/transactions/**/*.test.ts'],
    quick: ['test/transactions/{txn-machine,txn-shard}.test.ts'],
  },
  {
    name: 'conformance',
    files: ['test/conformance/**/*.test.ts'],
    quick: ['test/conformance/clients.test.ts'],
  },
  {
    name: 'ecosystem',
    files: ['test/ecosystem/**/*.test.ts'],
    quick: ['test/ecosystem/streams-join.test.ts'],
  },
  {
    name: 'examples',
    files: ['test/examples/**/*.test.ts'],
    quick: ['test/examples/examples-short.test.ts'],
  },
  { name: 'hostile', files: ['test/hostile/**/*.test.ts'], quick: ['test/hostile/frames-short.test.ts'] },
  {
    name: 'cluster',
    files: ['test/cluster/**/*.test.ts'],
    quick: ['test/cluster/failover.test.ts'],
  },
  {
    name: 'releases',
    files: ['test/releases/**/*.test.ts'],
    quick: ['test/releases/offers/*.test.ts', 'test/releases/data-folder-short.test.ts'],
  },
  { name: 'chaos', files: ['test/chaos/**/*.test.ts'], quick: ['test/chaos/{history,two-kills}.test.ts'] },
  // Not last: its longest file uses less than one core, and would run alone at the end.
  { name: 'helm', files: ['test/helm/**/*.test.ts'], quick: [] },
  {
    name: 'operator',
    files: ['test/operator/**/*.test.ts'],
    quick: ['test/operator/memory-kubernetes.test.ts'],
  },
  { name: 'image', files: ['test/image/**/*.test.ts'], quick: [] },
];

/** Time, disk and network are simulated in these files, so the machine cannot make a test fail. */
const simulated = [
  'test/crash/store-crash{,-short}.test.ts',
  'test/sim/**/!(mutants).test.ts',
  'test/access/{attacks,cluster,coverage}.test.ts',
  'test/log/{wal-power-cuts,compaction-histories}.test.ts',
  'test/metadata/{log-crash,replay}.test.ts',
  'test/{server/sim-endpoint,metrics/cluster,metrics/transactions,process/cluster-health,cli/cluster-status}.test.ts',
  'test/operator/faulty/faults.test.ts',
];

/** These files only compute, and have no deadline in real time. They run at a low priority, while the others wait. */
const fillers = [
  'test/crash/{store-crash,store-crash-short,mutants}.test.ts',
  'test/log/{wal-power-cuts,compaction-histories}.test.ts',
  'test/sim/**/*.test.ts',
];

export interface TestJob {
  readonly suite: string;
  readonly files: readonly string[];
  /** The machine cannot cause a failure. */
  readonly isSimulated: boolean;
  /** Runs at a low priority. */
  readonly isFiller: boolean;
}

interface TestFile {
  readonly path: string;
  readonly suite: Suite;
  readonly isQuick: boolean;
}

/** All test files, each with the first suite that names it. */
export function testFiles(): readonly TestFile[] {
  const taken = new Set<string>();
  const found = suites.flatMap((suite) => {
    // The loop below adds all files of this suite to `taken`, so with 'all' each of them is quick.
    const quick = suite.quick === 'all' ? taken : new Set(globSync([...suite.quick]));
    const own = globSync([...suite.files]).filter((path) => !taken.has(path));
    for (const path of own) taken.add(path);
    return own.sort().map((path) => ({ path, suite, isQuick: quick.has(path) }));
  });
  const every = globSync('{broker,client,operator,cli,scripts,bench,test}/**/*.test.ts');
  const forgotten = every.filter((path) => !taken.has(path));
  if (forgotten.length > 0) throw new Error(`in no suite: ${forgotten.join(', ')}`);
  return found;
}

/** Returns the jobs for `quick`, `rest` or names of suites. */
export function jobsOf(asked: readonly string[]): readonly TestJob[] {
  const files = testFiles().filter(
    ({ suite, isQuick }) => asked.includes(isQuick ? 'quick' : 'rest') || asked.includes(suite.name),
  );
  const inSimulation = new Set(globSync(simulated));
  const fillerFiles = new Set(globSync(fillers));
  return suites.flatMap((suite) => {
    const own = files.filter((file) => file.suite === suite).map(({ path }) => path);
    const size = suite.together ?? 1;
    const processes = Array.from({ length: Math.ceil(own.length / size) }, (_, at) =>
      own.slice(at * size, (at + 1) * size),
    );
    return processes.map((paths) => ({
      suite: suite.name,
      files: paths,
      isSimulated: paths.every((path) => inSimulation.has(path)),
      isFiller: paths.every((path) => fillerFiles.has(path)),
    }));
  });
}
