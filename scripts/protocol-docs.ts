/**
 * docs/reference/apis.md: the APIs and versions that a broker serves, from the dispatch table of a broker on simulated ports. All
 * other APIs with a codec are listed as not served.
 */
import { Broker } from '../broker/broker.ts';
import { loadConfig } from '../broker/config.ts';
import { allApis } from '../common/protocol/generated/all.ts';
import type { AnyApi } from '../common/protocol/schema.ts';
import type { AnyRoute } from '../broker/server/route.ts';
import { noTraffic } from '../broker/server/traffic.ts';
import { SimWorld } from '../test/sim/world/sim-world.ts';
import { type GeneratedPage, table } from './generated-page.ts';

/** The dispatch table of a broker with default settings. */
export async function servedRoutes(): Promise<readonly AnyRoute[]> {
  const world = new SimWorld(1);
  const { ports } = world.machine('127.0.0.1');
  const loaded = loadConfig({
    flags: ['log.dirs=/data', 'listeners=PLAINTEXT://127.0.0.1:9092'],
    environment: {},
    file: undefined,
  });
  const onFatal = (error: Error): void => world.fail(error);
  const broker = await world.run(() =>
    Broker.start({ ports, loaded, clusterId: undefined, traffic: noTraffic, onFatal }),
  );
  await world.run(() => broker.stop());
  return broker.routes;
}

const range = (from: number, to: number): string => (from === to ? String(from) : `${from}-${to}`);

function servedRow({ api, minVersion, maxVersion }: AnyRoute): string[] {
  const flexible = Number.isFinite(api.flexibleVersion) ? `${api.flexibleVersion}+` : '';
  return [String(api.key), api.name, range(minVersion, maxVersion), flexible];
}

const codecRow = ({ key, name, minVersion, stableVersion }: AnyApi): string[] => [
  String(key),
  name,
  range(minVersion, stableVersion),
];

async function body(): Promise<string> {
  const routes = [...(await servedRoutes())].sort((a, b) => a.api.key - b.api.key);
  const served = new Set(routes.map(({ api }) => api.key));
  const others = allApis.filter(({ key }) => !served.has(key)).sort((a, b) => a.key - b.key);
  return [
    `## Supported APIs (${routes.length})`,
    '',
    table(['Key', 'API', 'Versions', 'Flexible'], routes.map(servedRow)),
    '',
    'Kafka does not have the keys from 1000 on. ApiVersions lists them only for the `caudal` command and the operator.',
    '',
    `## APIs that are not supported (${others.length})`,
    '',
    'Caudal has codecs for all versions of these APIs. They are tested against the Java classes of Kafka.',
    '',
    table(['Key', 'API', 'Stable versions'], others.map(codecRow)),
  ].join('\n');
}

export const protocolPage: GeneratedPage = { file: 'reference/apis.md', body };
