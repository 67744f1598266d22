/**
 * The folders that each folder may import. docs/internals/code-map.md describes them.
 * A change here is a change of the design. A folder may always import itself. `oxlint.config.ts` enforces the colours.
 */
import { posix } from 'node:path';
import type { SourceFile } from '../../support/repository.ts';
import { importsOf } from '../../support/source-text.ts';

export type Colour = 'pure' | 'portable' | 'real';

export interface Layer {
  readonly path: string;
  readonly colour: Colour;
  readonly mayImport: readonly string[];
}

/** Short names for several rows. */
export const shortNames: Readonly<Record<'ground' | 'core', readonly string[]>> = {
  ground: ['common/base', 'common/port', 'common/flow', 'common/protocol', 'common/peer', 'common/admin-api'],
  core: [
    'metadata',
    'config',
    'raft',
    'controller',
    'placement',
    'balance',
    'partition',
    'removal',
    'health',
    'group',
    'txn',
  ].map((name) => `broker/core/${name}`),
};
const { ground, core } = shortNames;
const brokerGround = [...ground, 'broker/budget', 'broker/limits.ts', 'broker/ports.ts'];
/** The folders and files of `broker/host`, from the lowest to the highest. Each may import only those before it. */
const host = [
  'on-demand.ts',
  'metadata',
  'deadline-clock.ts',
  'trusted-clock.ts',
  'node-health.ts',
  'disk-watch',
  'detours.ts',
  'broker-peers.ts',
  'broker-calls.ts',
  'metadata-log',
  'start-space.ts',
  'raft',
  'formation',
  'controller',
  'quorum',
  'membership',
  'replication',
  'cluster-link.ts',
  'partition-logs.ts',
  'storage.ts',
  'coordinator',
  'changes',
  'transactions',
  'kept',
  'deleted-topic-purger.ts',
  'stray-upkeep.ts',
  'kept-upkeep.ts',
  'background-work.ts',
].map((name) => `broker/host/${name}`);
const brokerInside = [...brokerGround, ...core, 'broker/log', ...host, 'broker/server'];
const metadata = ['broker/core/metadata', 'broker/core/config'];

const rows = (colour: Colour, mayImport: readonly string[], ...paths: readonly string[]): Layer[] =>
  paths.map((path) => ({ path, colour, mayImport }));

const common: readonly Layer[] = [
  ...rows('pure', [], 'common/base'),
  ...rows('pure', ['common/base'], 'common/port', 'common/admin-api'),
  // Record batches and the port for compression use the same codec numbers.
  ...rows('pure', ['common/base', 'common/port'], 'common/protocol'),
  ...rows('portable', ['common/base', 'common/port', 'common/protocol'], 'common/peer'),
  ...rows('portable', ['common/base', 'common/port'], 'common/flow'),
  ...rows('real', ['common/base', 'common/port'], 'common/os', 'common/telemetry'),
  ...rows('real', ['common/base', 'common/port', 'common/admin-api', 'common/os'], 'common/schemas'),
  ...rows('real', [], 'common/http'),
];

const broker: readonly Layer[] = [
  ...rows('pure', ['common/base'], 'broker/budget'),
  ...rows('pure', ['common/base', 'common/port', 'broker/budget'], 'broker/limits.ts', 'broker/ports.ts'),
  ...rows('pure', ['common/base'], 'broker/core/raft'),
  ...rows('pure', ['common/base', 'common/protocol'], 'broker/core/metadata'),
  // The state machines do not import each other.
  ...rows(
    'pure',
    ['common/base', 'common/protocol', 'broker/budget', ...metadata],
    ...core.filter((path) => !/(?:raft|metadata|placement|balance|controller)$/.test(path)),
  ),
  // New topics, the balancer and a restore spread replicas by the same rules.
  ...rows('pure', [...ground, ...metadata], 'broker/core/placement'),
  ...rows(
    'pure',
    ['common/base', 'common/protocol', 'common/admin-api', ...metadata, 'broker/core/placement'],
    'broker/core/balance',
  ),
  ...rows(
    'pure',
    [
      'common/base',
      'common/protocol',
      ...metadata,
      'broker/core/placement',
      'broker/core/removal',
      'broker/core/health',
    ],
    'broker/core/controller',
  ),
  // The write-ahead log only knows batches and partition ids, not logs and segments.
  ...rows('portable', brokerGround, 'broker/log/wal'),
  ...rows('portable', [...brokerGround, 'broker/core/partition', 'broker/core/removal'], 'broker/log'),
  ...rows('portable', [...brokerGround, ...core], 'broker/config.ts'),
  ...host.flatMap((path, index) =>
    rows('portable', [...brokerGround, ...core, 'broker/log', ...host.slice(0, index)], path),
  ),
  ...rows(
    'portable',
    [...brokerGround, ...metadata, 'broker/core/removal', 'broker/log', ...host],
    'broker/server',
  ),
  ...rows('portable', [...brokerInside, 'broker/config.ts'], 'broker/kafka-import', 'broker/repair'),
  ...rows('portable', [...brokerInside, 'common/telemetry'], 'broker/observe'),
  ...rows('portable', [...brokerInside, 'broker/config.ts', 'broker/observe'], 'broker/cluster'),
  ...rows(
    'portable',
    [...brokerInside, 'broker/config.ts', 'broker/observe', 'broker/cluster'],
    'broker/parts',
  ),
  ...rows('portable', [...brokerInside, 'broker/config.ts', 'broker/parts'], 'broker/broker.ts'),
  ...rows('real', ['common'], 'broker/os', 'broker/telemetry'),
  ...rows('real', ['common', 'broker/budget', 'broker/limits.ts'], 'broker/http'),
  ...rows('real', ['common', 'broker/limits.ts', 'broker/http', ...metadata, ...host], 'broker/admin'),
  ...rows('real', ['common', 'broker'], 'broker/offline', 'broker/process', 'broker/main.ts'),
];

/** The folders of `broker/features`, each with the features that it builds on. Those come before it. */
export const featureUses: Readonly<Record<string, readonly string[]>> = {
  bucket: [],
  tiering: ['bucket'],
  backups: ['bucket', 'tiering'],
  'share-groups': [],
  protection: ['share-groups'],
  folds: ['protection'],
  registry: [],
  validation: ['registry'],
  mirror: ['tiering', 'share-groups', 'protection', 'registry'],
  telemetry: [],
};

const featureFolder = (name: string): string => `broker/features/${name}`;
const rulesOf = (name: string): string => `${featureFolder(name)}/rules`;
const featureNames = Object.keys(featureUses);

/** In each feature, the folder `rules` is pure, the folder `real` is real, and the rest is portable. */
const features: readonly Layer[] = Object.entries(featureUses).flatMap(([name, uses]) => {
  const folder = featureFolder(name);
  const below = [
    ...brokerInside,
    'broker/config.ts',
    'broker/observe',
    'broker/parts',
    ...uses.map(featureFolder),
  ];
  const adaptors = [
    'common',
    'broker/os',
    'broker/http',
    'broker/admin',
    'broker/telemetry',
    'broker/process',
  ];
  // A mirror is a Kafka client of its source cluster.
  const client = name === 'mirror' ? ['client'] : [];
  return [
    ...rows(
      'pure',
      [...ground, 'broker/budget', 'broker/limits.ts', ...core, ...uses.map(rulesOf)],
      rulesOf(name),
    ),
    ...rows('real', [...below, ...adaptors, folder], `${folder}/real`),
    ...rows('portable', [...below, ...client], folder),
  ];
});

/** The only files of the broker outside of `broker/features` that may import a feature, with the folders that they may import. */
const seams: Readonly<Record<string, readonly string[]>> = {
  'broker/broker.ts': featureNames.map(featureFolder),
  'broker/process/feature-endpoints.ts': featureNames.map(featureFolder),
  'broker/core/controller/feature-rules.ts': featureNames.map(rulesOf),
  'broker/core/group/feature-rules.ts': featureNames.map(rulesOf),
};

const operatorGround = [...ground, 'operator/api', 'operator/runtime'];
/** Controllers do not import each other. If one needs data of another, it reads the other's resource. */
const controllers = [
  'broker-cluster',
  'broker-backup',
  'topic',
  'consumer-group',
  'user',
  'schema',
  'mirror',
].map((name) => `operator/${name}`);

const operator: readonly Layer[] = [
  ...rows('pure', [], 'operator/api'),
  ...rows('real', ['common/base', 'operator/api'], 'operator/admission.ts'),
  ...rows('portable', operatorGround, 'operator/runtime', 'operator/kube', ...controllers),
  ...rows('real', ['common', 'operator/runtime', 'operator/kube'], 'operator/os'),
  ...rows('real', ['common', 'client', 'operator/api', 'operator/runtime', ...controllers], 'operator/kafka'),
  ...rows('real', ['common', 'client', 'operator'], 'operator/process', 'operator/main.ts'),
];

export const layers: readonly Layer[] = [
  ...common,
  ...broker,
  ...features,
  ...rows('portable', ground, 'client'),
  ...operator,
  ...rows('real', ['common/admin-api'], 'console/api'),
  ...rows('real', ['console/api', 'common/base', 'common/admin-api'], 'console/web'),
  ...rows('real', ['common', 'client', 'console/api'], 'console/server'),
  ...rows('real', ['common', 'client', 'console/server'], 'console/main.ts'),
  // `caudal dev` issues the certificates of its brokers.
  ...rows('real', ['common', 'client', 'cli', 'operator/os', 'console/main.ts'], 'cli/dev'),
  // `caudal convert` checks its output with the schemas of the operator and the settings of the broker.
  ...rows(
    'real',
    [
      'common',
      'cli',
      'broker/config.ts',
      'broker/core/config',
      'operator/admission.ts',
      'operator/api',
      'operator/broker-cluster',
    ],
    'cli/convert',
  ),
  // `caudal schema` checks manifests with the schema of their resource.
  ...rows('real', ['common', 'client', 'cli', 'operator/admission.ts', 'operator/api'], 'cli/schema'),
  // `caudal/testing` runs in the test process of a user, and users copy the examples. So both load no other code of Caudal.
  ...rows('real', [], 'cli/testing', 'examples'),
  ...rows(
    'real',
    [
      'common',
      'client',
      'broker/main.ts',
      'broker/offline',
      'broker/features/backups/real',
      'operator/main.ts',
      'console/main.ts',
    ],
    'cli',
  ),
];

function isBelow(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

export function layerOf(path: string): Layer | undefined {
  return layers.find((layer) => isBelow(path, layer.path));
}

/** Resolves a relative import to a path from the root. */
export function resolveImport(from: string, name: string): string {
  return posix.normalize(posix.join(posix.dirname(from), name));
}

function mayImport(path: string, layer: Layer, target: string): boolean {
  const isIn = (folders: readonly string[]): boolean => folders.some((folder) => isBelow(target, folder));
  if (!isBelow(target, 'broker/features')) return isIn([layer.path, ...layer.mayImport]);
  if (layer.colour !== 'real' && layerOf(target)?.colour === 'real') return false;
  const isCore = isBelow(path, 'broker') && !isBelow(path, 'broker/features');
  return isIn(isCore ? (seams[path] ?? []) : [layer.path, ...layer.mayImport]);
}

/** Imports of a file that the table does not allow, one line each. */
export function layerViolations({ path, text }: SourceFile): string[] {
  const layer = layerOf(path);
  if (layer === undefined) return [`${path}: no row of the import table covers it`];
  return importsOf(text)
    .filter((name) => name.startsWith('.'))
    .map((name) => resolveImport(path, name))
    .filter((target) => !mayImport(path, layer, target))
    .map((target) => `${path}: ${layer.path} may not import ${target}`);
}
