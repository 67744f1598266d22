/**
 * The folders that each folder may import: the table of ARCHITECTURE.md as code. A change here is a change of the design. A folder
 * may always import itself. Only folders with the colour `real` may import `node:` modules and npm packages.
 */
import { posix } from 'node:path';
import type { SourceFile } from './repository.ts';
import { importsOf } from './source-text.ts';

export type Colour = 'pure' | 'portable' | 'real';

export interface Layer {
  readonly path: string;
  readonly colour: Colour;
  readonly mayImport: readonly string[];
}

const core = [
  'broker/core/metadata',
  'broker/core/raft',
  'broker/core/controller',
  'broker/core/partition',
].concat(['broker/core/group', 'broker/core/txn', 'broker/core/balance']);
const ground = ['broker/base', 'broker/port', 'broker/protocol', 'broker/limits.ts', 'broker/ports.ts'];
const stateMachineImports = ['broker/base', 'broker/protocol', 'broker/core/metadata'];

const operatorGround = ['broker/base', 'broker/port', 'operator/api', 'operator/runtime'];

const wholeOperator = ['operator', 'client', 'broker/base', 'broker/port', 'broker/os', 'broker/telemetry'];

/**
 * Controllers of different resource kinds do not import each other. If one needs data of another, it reads the other's resource.
 */
const operator: readonly Layer[] = [
  // Types, schemas and conditions of the resources.
  { path: 'operator/api', colour: 'pure', mayImport: [] },
  { path: 'operator/runtime', colour: 'portable', mayImport: ['broker/base', 'broker/port', 'operator/api'] },
  { path: 'operator/broker-cluster', colour: 'portable', mayImport: operatorGround },
  { path: 'operator/broker-backup', colour: 'portable', mayImport: operatorGround },
  { path: 'operator/topic', colour: 'portable', mayImport: operatorGround },
  { path: 'operator/consumer-group', colour: 'portable', mayImport: operatorGround },
  // `broker/peer` has the format of JAAS lines.
  { path: 'operator/user', colour: 'portable', mayImport: [...operatorGround, 'broker/peer'] },
  // Connects to the brokers, by Kafka's protocol and the admin endpoint.
  {
    path: 'operator/kafka',
    colour: 'real',
    mayImport: [
      ...operatorGround,
      'operator/broker-cluster',
      'operator/topic',
      'operator/consumer-group',
      'operator/user',
      'client',
      'broker/protocol',
      'broker/os',
    ],
  },
  // Connects to the API server.
  { path: 'operator/kube', colour: 'portable', mayImport: operatorGround },
  {
    path: 'operator/os',
    colour: 'real',
    mayImport: ['broker/base', 'broker/port', 'broker/os', 'operator/runtime', 'operator/kube'],
  },
  { path: 'operator/process', colour: 'real', mayImport: wholeOperator },
  { path: 'operator/main.ts', colour: 'real', mayImport: wholeOperator },
];

export const layers: readonly Layer[] = [
  { path: 'broker/base', colour: 'pure', mayImport: [] },
  { path: 'broker/limits.ts', colour: 'pure', mayImport: ['broker/base'] },
  { path: 'broker/port', colour: 'pure', mayImport: ['broker/base'] },
  { path: 'broker/ports.ts', colour: 'pure', mayImport: ['broker/port'] },
  // Record batches and the port for compression use the same codec numbers.
  { path: 'broker/protocol', colour: 'pure', mayImport: ['broker/base', 'broker/port'] },
  // Frames and requests of a connection, for both sides.
  { path: 'broker/peer', colour: 'portable', mayImport: ground },
  { path: 'broker/core/metadata', colour: 'pure', mayImport: ['broker/base', 'broker/protocol'] },
  { path: 'broker/core/raft', colour: 'pure', mayImport: ['broker/base'] },
  { path: 'broker/core/controller', colour: 'pure', mayImport: stateMachineImports },
  { path: 'broker/core/balance', colour: 'pure', mayImport: stateMachineImports },
  { path: 'broker/core/partition', colour: 'pure', mayImport: stateMachineImports },
  { path: 'broker/core/group', colour: 'pure', mayImport: stateMachineImports },
  { path: 'broker/core/txn', colour: 'pure', mayImport: stateMachineImports },
  // The write-ahead log only knows batches and partition ids, not logs and segments.
  { path: 'broker/log/wal', colour: 'portable', mayImport: ground },
  { path: 'broker/log', colour: 'portable', mayImport: [...ground, 'broker/core/partition'] },
  { path: 'broker/host', colour: 'portable', mayImport: [...ground, ...core, 'broker/peer', 'broker/log'] },
  {
    path: 'broker/server',
    colour: 'portable',
    mayImport: [...ground, 'broker/peer', 'broker/core/metadata', 'broker/log', 'broker/host'],
  },
  { path: 'broker/config.ts', colour: 'portable', mayImport: [...ground, ...core] },
  // Composes the part of a node that all nodes of a cluster have, with or without a broker.
  {
    path: 'broker/cluster',
    colour: 'portable',
    mayImport: [
      ...ground,
      'broker/peer',
      'broker/core/metadata',
      'broker/log',
      'broker/host',
      'broker/server',
      'broker/config.ts',
    ],
  },
  // Composes one broker from ports.
  {
    path: 'broker/broker.ts',
    colour: 'portable',
    mayImport: [
      ...ground,
      ...core,
      'broker/peer',
      'broker/log',
      'broker/host',
      'broker/server',
      'broker/config.ts',
      'broker/cluster',
    ],
  },
  { path: 'broker/os', colour: 'real', mayImport: ['broker/base', 'broker/port'] },
  { path: 'broker/telemetry', colour: 'real', mayImport: ['broker/base', 'broker/port'] },
  {
    path: 'broker/admin',
    colour: 'real',
    mayImport: [...ground, 'broker/core/metadata', 'broker/host', 'broker/os'],
  },
  // Metrics and health of a broker, for the modules that publish them.
  {
    path: 'broker/observe',
    colour: 'portable',
    mayImport: [...ground, ...core, 'broker/log', 'broker/host', 'broker/server'],
  },
  { path: 'broker/offline', colour: 'real', mayImport: ['broker'] },
  { path: 'broker/process', colour: 'real', mayImport: ['broker'] },
  { path: 'broker/main.ts', colour: 'real', mayImport: ['broker'] },
  // Creates a data folder from one that Apache Kafka wrote.
  {
    path: 'broker/kafka-import',
    colour: 'portable',
    mayImport: [...ground, ...core, 'broker/log', 'broker/host'],
  },
  // A Kafka client of our own, for the command, the operator and simulations.
  { path: 'client', colour: 'portable', mayImport: [...ground, 'broker/peer'] },
  ...operator,
  // Writes JAAS lines and certificates for its brokers.
  {
    path: 'cli/dev',
    colour: 'real',
    mayImport: [...ground, 'cli', 'client', 'broker/os', 'broker/peer', 'operator/os'],
  },
  // Runs in the test process of a user, so it loads no other code of Caudal.
  { path: 'cli/testing', colour: 'real', mayImport: [] },
  {
    path: 'cli',
    colour: 'real',
    mayImport: [...ground, 'client', 'broker/os', 'broker/main.ts', 'broker/offline', 'operator/main.ts'],
  },
  // Users copy the examples, so they only need a Kafka client.
  { path: 'examples', colour: 'real', mayImport: [] },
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

/** Imports of a file that the table does not allow, one line each. */
export function layerViolations({ path, text }: SourceFile): string[] {
  const layer = layerOf(path);
  if (layer === undefined) return [`${path}: no row of the import table covers it`];
  const violations: string[] = [];
  for (const name of importsOf(text)) {
    if (!name.startsWith('.')) {
      if (layer.colour !== 'real')
        violations.push(`${path}: a ${layer.colour} folder may not import ${name}`);
      continue;
    }
    const target = resolveImport(path, name);
    if (!name.endsWith('.ts') && !name.endsWith('.json'))
      violations.push(`${path}: ${name} has no file extension`);
    const allowed = [layer.path, ...layer.mayImport];
    if (!allowed.some((folder) => isBelow(target, folder)))
      violations.push(`${path}: ${layer.path} may not import ${target}`);
  }
  return violations;
}

/** Returns each import cycle once, as the list of its files. Imports of types count as well. */
export function importCycles(files: readonly SourceFile[]): string[] {
  const graph = new Map(
    files.map(({ path, text }) => [
      path,
      importsOf(text)
        .filter((name) => name.startsWith('.'))
        .map((name) => resolveImport(path, name)),
    ]),
  );
  const done = new Set<string>();
  const cycles: string[] = [];
  const trail: string[] = [];
  const visit = (path: string): void => {
    if (done.has(path)) return;
    const start = trail.indexOf(path);
    if (start >= 0) {
      cycles.push([...trail.slice(start), path].join(' -> '));
      return;
    }
    trail.push(path);
    for (const next of graph.get(path) ?? []) visit(next);
    trail.pop();
    done.add(path);
  };
  for (const path of graph.keys()) visit(path);
  return cycles;
}
