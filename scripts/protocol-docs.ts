/**
 * docs/reference/apis.md: the APIs and versions that a node of a cluster serves, from the ApiVersions responses of its two listeners on
 * simulated ports. All other APIs of Kafka are listed as not supported.
 */
import { apisWithoutCodec } from '../common/protocol/apis-without-codec.ts';
import { allApis } from '../common/protocol/generated/all.ts';
import { apiVersionsApi, apiVersionsRequest } from '../common/protocol/generated/api-versions.ts';
import type { AnyApi, ApiDescription } from '../common/protocol/schema.ts';
import { startBroker } from '../test/sim/world/sim-broker.ts';
import { askBroker } from '../test/sim/world/sim-request.ts';
import { SimWorld } from '../test/sim/world/sim-world.ts';
import { type GeneratedPage, table } from './generated-page.ts';

interface ServedVersions {
  readonly api: AnyApi;
  readonly minVersion: number;
  readonly maxVersion: number;
}

const address = '10.0.0.1';
const controllerPort = 9093;
const clusterSettings = [
  'node.id=1',
  `listeners=PLAINTEXT://${address}:9092,CONTROLLER://${address}:${controllerPort}`,
  'controller.listener.names=CONTROLLER',
  `controller.quorum.bootstrap.servers=${address}:${controllerPort}`,
];

/** `ofController` is empty for a single broker. */
async function servedBy(settings: readonly string[]): Promise<{
  readonly ofBroker: readonly ServedVersions[];
  readonly ofController: readonly ServedVersions[];
}> {
  const world = new SimWorld(1);
  const machine = world.machine(address);
  return world.run(async () => {
    const broker = await startBroker(machine, { settings });
    // With this name, ApiVersions also lists Caudal's own APIs.
    const request = apiVersionsRequest({ clientSoftwareName: 'caudal', clientSoftwareVersion: '1' });
    const asked = { api: apiVersionsApi, version: 3, request, port: controllerPort };
    const apiKeys =
      broker.quorum === undefined ? [] : (await askBroker(machine.ports, address, asked)).apiKeys;
    await broker.stop();
    const ofController = allApis.flatMap((api) =>
      apiKeys.filter(({ apiKey }) => apiKey === api.key).map((versions) => ({ ...versions, api })),
    );
    return { ofBroker: broker.routes, ofController };
  });
}

const range = (from: number, to: number): string => (from === to ? String(from) : `${from}-${to}`);

function servedRow({ api, minVersion, maxVersion }: ServedVersions): string[] {
  const flexible = Number.isFinite(api.flexibleVersion) ? `${api.flexibleVersion}+` : '';
  return [String(api.key), api.name, range(minVersion, maxVersion), flexible];
}

const unsupportedRow = ({ key, name, minVersion, stableVersion }: ApiDescription): string[] => [
  String(key),
  name,
  range(minVersion, stableVersion),
];

const isIn = (served: readonly ServedVersions[], { key }: ApiDescription): boolean =>
  served.some(({ api }) => api.key === key);

const servedTable = (served: readonly ServedVersions[]): string =>
  table(
    ['Key', 'API', 'Versions', 'Flexible'],
    served.toSorted((a, b) => a.api.key - b.api.key).map(servedRow),
  );

async function body(): Promise<string> {
  const { ofBroker, ofController } = await servedBy(clusterSettings);
  const alone = (await servedBy([])).ofBroker;
  const onlyInCluster = ofBroker.filter(({ api }) => !isIn(alone, api)).map(({ api }) => api.name);
  const betweenNodes = ofController.filter(({ api }) => !isIn(ofBroker, api));
  const others = [...allApis, ...apisWithoutCodec]
    .filter((api) => !isIn([...ofBroker, ...ofController], api))
    .sort((a, b) => a.key - b.key);
  return [
    `## Supported APIs (${ofBroker.length})`,
    '',
    servedTable(ofBroker),
    '',
    'Kafka does not have the keys from 1000 on. ApiVersions lists them only for the `caudal` command and the operator.',
    '',
    `A single broker without a controller's listener has no metadata quorum. It lacks ${onlyInCluster.sort().join(', ')}.`,
    '',
    `## APIs of Kafka that only the listener of a controller serves (${betweenNodes.length})`,
    '',
    'The nodes of a cluster send these requests to each other.',
    '',
    servedTable(betweenNodes),
    '',
    `## APIs that are not supported (${others.length})`,
    '',
    'ApiVersions does not list these APIs, so clients do not send them. A broker closes the connection of a client that sends one anyway.',
    '',
    table(['Key', 'API', 'Stable versions'], others.map(unsupportedRow)),
  ].join('\n');
}

export const protocolPage: GeneratedPage = { file: 'reference/apis.md', body };
