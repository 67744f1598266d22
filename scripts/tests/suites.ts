/**
 * The test suites, in the order in which they run. `quick` names the files that `make test` runs. `make test-rest` runs those of the
 * others that are due (rotation.ts). Quick files need neither root nor Kubernetes.
 */
import { globSync } from 'node:fs';
import type { Job } from './side-by-side.ts';

interface Suite {
  readonly name: string;
  readonly files: readonly string[];
  readonly quick: 'all' | readonly string[];
  /** Number of files that run in one process (default 1); see shared-process.ts. */
  readonly together?: number;
  /** The suite does not rotate: all its files are due on each day. */
  readonly everyDay?: true;
  /** Each file of the suite keeps all processors busy, and has deadlines in real time. Only fillers run beside it. */
  readonly alone?: true;
}

const unitFolders = 'common,broker,client,operator,console,cli,scripts,bench';

/** The folders of test/sim that run brokers, or their state machines, under faults. */
const worlds =
  'world,stories,scenario,rules,interleavings,balance,broker-life,brokers,cluster,controller,fold,formation,groups,ordering,product,quorum,raft,readers,remote,replication,share-stories,transactions,undelete,validation';

/** The tests of some subjects, whatever they need. */
const about = (...subjects: readonly string[]): string[] =>
  subjects.map((subject) => `test/*/${subject}/**/*.test.ts`);

export const suites: readonly Suite[] = [
  // It is one file, because its stories share a Kubernetes cluster.
  { name: 'e2e', everyDay: true, alone: true, files: about('e2e'), quick: [] },
  // Must stand before `unit`, which includes its folder.
  { name: 'bench', files: ['bench/smoke.test.ts'], quick: [] },
  { name: 'unit', files: [`{${unitFolders}}/**/*.test.ts`], quick: 'all', together: 80 },
  { name: 'house rules', files: ['test/rules/*.test.ts', 'test/rules/docs/*.test.ts'], quick: 'all' },
  {
    name: 'ports',
    everyDay: true,
    files: [...about('contract'), 'test/support/**/*.test.ts', `test/sim/{${worlds}}/**/*.test.ts`],
    quick: [
      'test/process/contract/!(object-store-*).test.ts',
      'test/support/hunt/planted-bug.test.ts',
      'test/sim/{world,stories,share-stories,readers,interleavings}/*.test.ts',
      'test/sim/{cluster/cluster,raft/raft,formation/formation,ordering/ordering,product/product-short}.test.ts',
      'test/sim/{balance/random-clusters,fold/stories,undelete/stories}.test.ts',
      'test/sim/transactions/{txn-machine,txn-shard}.test.ts',
      'test/sim/remote/topic-restore.test.ts',
    ],
  },
  { name: 'budget', files: about('budget'), quick: 'all' },
  {
    name: 'golden',
    files: about('golden', 'metadata'),
    quick: ['test/clients/golden/*.test.ts', 'test/*/metadata/!(kafka-controller).test.ts'],
  },
  {
    name: 'access',
    files: about('access'),
    quick: ['test/sim/access/{attacks,cluster,coverage,groups}.test.ts'],
  },
  { name: 'server', files: about('server'), quick: 'all' },
  { name: 'sasl', files: about('sasl'), quick: ['test/sim/sasl/*.test.ts'] },
  {
    name: 'crash',
    everyDay: true,
    files: about('crash', 'log'),
    quick: ['test/sim/crash/store-crash-short.test.ts'],
  },
  {
    name: 'process',
    files: about('broker', 'metrics', 'admin', 'cli'),
    quick: [
      'test/process/broker/{start-stop,local-cluster}.test.ts',
      'test/*/metrics/{running-broker,cluster,client-telemetry}.test.ts',
      'test/*/cli/{topic,records}.test.ts',
      'test/sim/cli/compare/records.test.ts',
    ],
  },
  { name: 'schemas', files: about('schemas'), quick: ['test/process/schemas/{formats,registry}.test.ts'] },
  {
    name: 'registry',
    files: about('registry'),
    quick: ['test/sim/registry/cluster.test.ts', 'test/process/registry/http.test.ts'],
  },
  {
    name: 'mirror',
    files: about('mirror'),
    quick: ['test/sim/mirror/{copy/records,forward/faults}.test.ts'],
  },
  { name: 'node internals', files: about('node-internals'), quick: 'all' },
  { name: 'console', files: about('console'), quick: ['test/process/console/safety.test.ts'] },
  { name: 'package', files: about('package'), quick: [] },
  {
    name: 'testing',
    files: about('testing'),
    quick: ['test/process/testing/one-broker.test.ts'],
  },
  { name: 'tls', files: about('tls'), quick: ['test/process/tls/listener.test.ts'] },
  {
    name: 'traps',
    files: about('traps'),
    quick: ['test/*/traps/{fetch,produce-batches,idempotence,transactions,monitoring}.test.ts'],
  },
  {
    name: 'groups',
    files: about('groups'),
    quick: ['test/*/groups/{kafka-comparison,consumer-comparison,versions}.test.ts'],
  },
  {
    name: 'share',
    files: ['test/clients/share/*.test.ts'],
    quick: ['test/clients/share/java-client.test.ts'],
  },
  { name: 'runbook', files: about('runbook'), quick: [] },
  { name: 'remote', files: about('remote'), quick: [] },
  { name: 'transactions', files: about('transactions'), quick: [] },
  {
    name: 'conformance',
    files: about('conformance'),
    quick: ['test/clients/conformance/clients.test.ts'],
  },
  {
    name: 'ecosystem',
    files: about('ecosystem'),
    quick: ['test/clients/ecosystem/streams-join.test.ts'],
  },
  { name: 'old', files: ['test/clients/old/*.test.ts'], quick: [] },
  {
    name: 'examples',
    files: about('examples'),
    quick: ['test/clients/examples/examples-short.test.ts'],
  },
  {
    name: 'hostile',
    files: about('hostile'),
    quick: ['test/process/hostile/frames-short.test.ts'],
  },
  { name: 'cluster', files: about('cluster'), quick: ['test/process/cluster/failover.test.ts'] },
  {
    name: 'releases',
    everyDay: true,
    files: about('releases'),
    quick: ['test/process/releases/offers/*.test.ts', 'test/process/releases/data-folder-short.test.ts'],
  },
  {
    name: 'chaos',
    everyDay: true,
    files: about('chaos'),
    quick: ['test/process/chaos/two-kills.test.ts'],
  },
  // Not last: its longest file uses less than one core, and would run alone at the end.
  { name: 'helm', files: about('helm'), quick: [] },
  {
    name: 'operator',
    files: about('operator'),
    quick: [
      'test/sim/operator/memory-kubernetes.test.ts',
      'test/sim/operator/{schema-tenancy,mirror,broker-cluster-sign-on}.test.ts',
    ],
  },
  { name: 'image', files: about('image'), quick: [] },
];

/** Time, disk and network are simulated in these files, so the machine cannot make a test fail. Hunts start processes. */
const simulated = ['test/sim/**/!(mutants).test.ts'];

/** These files only compute, and have no deadline in real time. They run at a low priority, while the others wait. */
const fillers = [
  `test/sim/{${worlds}}/**/*.test.ts`,
  'test/sim/crash/{store-crash,store-crash-short,mutants}.test.ts',
  'test/sim/log/{wal-power-cuts,compaction-histories}.test.ts',
  'test/sim/mirror/**/*.test.ts',
];

export interface TestJob extends Job {
  readonly suite: string;
  readonly files: readonly string[];
  /** The machine cannot cause a failure. */
  readonly isSimulated: boolean;
}

interface TestFile {
  readonly path: string;
  readonly suite: Suite;
  readonly isQuick: boolean;
  readonly rotates: boolean;
}

/** All test files, each with the first suite that names it. */
export function testFiles(): readonly TestFile[] {
  const taken = new Set<string>();
  const found = suites.flatMap((suite) => {
    // The loop below adds all files of this suite to `taken`, so with 'all' each of them is quick.
    const quick = suite.quick === 'all' ? taken : new Set(globSync([...suite.quick]));
    const own = globSync([...suite.files]).filter((path) => !taken.has(path));
    for (const path of own) taken.add(path);
    return own.sort().map((path) => ({
      path,
      suite,
      isQuick: quick.has(path),
      // A hunt plants other bugs on each day. If it ran on every third day, some bugs would never get their turn.
      rotates: suite.everyDay !== true && !quick.has(path) && !path.endsWith('/mutants.test.ts'),
    }));
  });
  const every = globSync(`{${unitFolders},test}/**/*.test.ts`);
  const forgotten = every.filter((path) => !taken.has(path));
  if (forgotten.length > 0) throw new Error(`in no suite: ${forgotten.join(', ')}`);
  return found;
}

/** Returns the jobs for `quick`, `rest` or names of suites. `isDue` selects the files of rotating suites for `rest`. */
export function jobsOf(asked: readonly string[], isDue: (path: string) => boolean): readonly TestJob[] {
  const files = testFiles().filter(({ path, suite, isQuick, rotates }) => {
    if (asked.includes(suite.name)) return true;
    if (isQuick) return asked.includes('quick');
    return asked.includes('rest') && (!rotates || isDue(path));
  });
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
      isAlone: suite.alone === true,
    }));
  });
}
