/** The parts of a debug bundle that running brokers give. No request reads records, or changes anything. */
import { describeBudgets } from '../../client/admin/clients.ts';
import { describeCluster } from '../../client/admin/cluster-description.ts';
import { clusterStatus } from '../../client/admin/cluster-status.ts';
import { describeConfigs } from '../../client/admin/configs.ts';
import { featureLevelsOf } from '../../client/admin/features.ts';
import { mirrorsIfAny } from '../../client/admin/mirrors.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { Cluster } from '../../client/cluster.ts';
import { listGroups } from '../../client/groups/groups.ts';
import { adminJson, type AdminOptions, adminText } from '../check/admin-endpoint.ts';
import { chosenCluster, type ClientOptions, openCluster } from '../commands/client-options.ts';
import { pathStep } from './archive.ts';
import type { PartCollector } from './collector.ts';

const topicsPerRequest = 200;

/** `/v1/schema-validation` is left out, because its messages may quote records. */
const adminRoutes = {
  broker: '/v1/broker',
  brokers: '/v1/brokers',
  recovered: '/v1/safety/recovered',
  bucket: '/v1/bucket',
};

export async function collectAdmin(parts: PartCollector, options: AdminOptions): Promise<void> {
  // The address may be a URL with a password, which is refused later.
  const folder = `brokers/${pathStep(options.admin?.replace(/^.*(?:@|\/\/)|\?.*/g, '') ?? 'local')}`;
  await Promise.all([
    parts.add(`${folder}/ready.json`, () => adminJson<{ checks: unknown }>(options, '/readyz', 'checks')),
    parts.add(`${folder}/metrics.txt`, () => adminText(options, '/metrics')),
    ...Object.entries(adminRoutes).map(([name, route]) =>
      parts.add(`${folder}/${name}.json`, async () => JSON.parse(await adminText(options, route)) as unknown),
    ),
  ]);
}

async function topicSettings(cluster: Cluster): Promise<object[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name);
  const topics: object[] = [];
  for (let at = 0; at < names.length; at += topicsPerRequest)
    for (const [topic, all] of await describeConfigs(
      cluster,
      'topic',
      names.slice(at, at + topicsPerRequest),
    ))
      topics.push({ topic, settings: all.filter(({ source }) => source === 'topic') });
  return topics;
}

async function brokerSettings(cluster: Cluster, id: string): Promise<unknown> {
  const found = await describeConfigs(cluster, 'broker', [id], { rejectsErrors: true });
  return found.get(id)?.filter(({ source }) => source !== 'default');
}

const clusterReaders: Readonly<Record<string, (cluster: Cluster) => Promise<unknown>>> = {
  status: clusterStatus,
  features: featureLevelsOf,
  topics: listTopics,
  'topic-settings': topicSettings,
  groups: listGroups,
  mirrors: mirrorsIfAny,
  budgets: describeBudgets,
};

export async function collectCluster(parts: PartCollector, options: ClientOptions): Promise<void> {
  // Each part has its own client, because a request that hangs holds back the later ones of its connection.
  const add = <T>(name: string, read: (cluster: Cluster) => Promise<T>): Promise<T | undefined> =>
    parts.add(`cluster/${name}.json`, async (signal) => {
      const { bootstrap, settings } = await chosenCluster(options);
      // This makes the command's own secrets known.
      parts.redaction.value(Object.fromEntries(settings));
      // The client gives up early, so that it can still return what the other brokers have answered.
      const { cluster } = await openCluster(bootstrap, settings, Math.ceil(options.timeout / 3));
      signal.addEventListener('abort', () => cluster.close());
      try {
        signal.throwIfAborted();
        return await read(cluster);
      } finally {
        cluster.close();
      }
    });
  const others = Object.entries(clusterReaders).map(([name, read]) => add(name, read));
  const brokers = (await add('info', describeCluster))?.brokers ?? [];
  await Promise.all([
    ...others,
    ...brokers.map(({ id }) => add(`settings-${id}`, (cluster) => brokerSettings(cluster, String(id)))),
  ]);
}
