/**
 * Limits the JavaScript that a broker process loads before it is ready. The time of a start and the memory of an idle broker depend
 * on it. So parts that are seldom used are loaded later: the admin server, codecs, telemetry, the parser of the settings file.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync, realpathSync, statSync, truncateSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { caudalCommand } from '../env/caudal.ts';
import { mustRun, removeFolder, temporaryFolder } from '../env/process.ts';
import { BrokerCommand } from '../process/broker-command.ts';
import { type Budget, Costs } from './costs.ts';

/** Maximum bytes of each folder and package, before white space is removed. A part that is not in this table must be loaded later. */
const limits: Budget = {
  // Without the transaction coordinator: only its routes, and what the logs need for transactions.
  modules: 697,
  // Each file costs the module loader time and memory, however small it is.
  files: 6,
  broker: 24_000,
  'broker/admin': 3_000,
  'broker/base': 25_500,
  // With the decisions for several brokers: each broker can become the controller of its cluster.
  'broker/core': 403_000,
  // With replicas that follow other brokers: a broker has the same code for one and for many.
  'broker/host': 207_000,
  'broker/log': 225_500,
  'broker/observe': 36_500,
  'broker/os': 33_000,
  'broker/peer': 15_500,
  'broker/port': 20_000,
  'broker/process': 12_000,
  // With all records that the nodes of Apache Kafka write to the metadata log.
  'broker/protocol': 579_500,
  // With quotas, which must apply from the first request after a start, and with the joining of small Produce requests.
  'broker/server': 196_000,
  'broker/telemetry': 8_500,
  cli: 50_000,
  client: 2_500,
  commander: 66_000,
  '\0rolldown': 2_200,
  // The logger, with the packages that it loads itself.
  pino: 47_000,
  'pino-std-serializers': 11_000,
  '@pinojs/redact': 16_000,
  'atomic-sleep': 2_000,
  'on-exit-leak-free': 2_000,
  'quick-format-unescaped': 3_000,
  'safe-stable-stringify': 21_000,
  // Stands for the outputs of pino that the bundle does not have.
  '\0missing': 1_500,
};

const dist = join(dirname(dirname(realpathSync(caudalCommand))), 'dist');
const launcher = join(dist, 'caudal.js');

/** Starts a broker and returns the size of each file that it loads before its ready line. */
async function filesOfStart(context: TestContext): Promise<ReadonlyMap<string, number>> {
  const dataDir = await temporaryFolder('start');
  const hook = new URL('loaded-files.ts', import.meta.url).href;
  const broker = new BrokerCommand({ dataDir, env: { NODE_OPTIONS: `--import=${hook}` } });
  context.after(async () => {
    await broker.end('SIGKILL');
    await removeFolder(dataDir);
  });
  const readyAt = (): number => broker.out.findIndex((line) => line.startsWith('caudal ready '));
  await broker.until(() => readyAt() >= 0);
  const lines = broker.out.slice(0, readyAt()).map((line) => line.split(' ') as [string, string]);
  return new Map(lines.map(([url, bytes]) => [fileURLToPath(url), Number(bytes)]));
}

/** Returns the package of a module, or its folder: of the first level, and of the second level in `broker`. */
function partOf(module: string): string {
  const packageName = /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(module)?.[1];
  return packageName ?? /^(?:broker\/[^/]+|[^/:]+)(?=[/:])/.exec(module)?.[0] ?? module;
}

test('a start loads only what it needs', async (context) => {
  const modulesOf = JSON.parse(readFileSync(join(dist, 'modules.json'), 'utf8')) as Readonly<
    Record<string, Readonly<Record<string, number>>>
  >;
  const costs = new Costs();
  for (const [file, fileBytes] of await filesOfStart(context)) {
    costs.add('files', 1, relative(dist, file));
    const modules = modulesOf[relative(dist, file)] ?? {
      [file === launcher ? 'cli/launch.ts' : file]: fileBytes,
    };
    for (const [module, bytes] of Object.entries(modules)) {
      const part = partOf(module);
      costs.add('modules', 1, part);
      costs.add(part, bytes, module);
      if (module.startsWith('broker/server/access/')) costs.add('modules of the authorizer', 1, module);
    }
  }
  costs.assertWithin(limits);
});

test("the flags of the command keep the compiled code of Node's own modules valid", async () => {
  const { stderr } = await mustRun(caudalCommand, ['broker', '--help'], {
    env: { NODE_DEBUG_NATIVE: 'CODE_CACHE' },
  });
  assert.match(stderr, /is accepted/);
  assert.doesNotMatch(stderr, /is rejected/);
});

test('a start uses the code that the one before it has stored, and replaces code that does not fit', async (context) => {
  const cache = await temporaryFolder('code');
  context.after(() => removeFolder(cache));
  const accepted = async (): Promise<number> => {
    const env = { NODE_DEBUG: 'caudal', NODE_COMPILE_CACHE: cache };
    const { stderr } = await mustRun(caudalCommand, ['--version'], { env });
    return stderr.match(/is accepted/g)?.length ?? 0;
  };
  assert.equal(await accepted(), 0);
  const stored = globSync(`${cache}/*/*.code`);
  assert.ok(stored.length > 0);
  const inodesAfterStart = async (): Promise<number[]> => {
    assert.equal(await accepted(), stored.length);
    return stored.map((path) => statSync(path).ino);
  };
  const [second, third] = [await inodesAfterStart(), await inodesAfterStart()];
  assert.notDeepEqual(third, second, 'the first three starts store the code');
  assert.deepEqual(await inodesAfterStart(), third);
  truncateSync(stored[0]!, 100);
  assert.equal(await accepted(), stored.length - 1);
  assert.equal(await accepted(), stored.length);
});
