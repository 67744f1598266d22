/** `kafka-cluster`. Unlike the other tools, it has subcommands and short flags. */
import type { Cluster } from '../../client/cluster.ts';
import { describeCluster } from '../../client/admin/cluster-description.ts';
import { UsageError } from '../terminal/failure.ts';
import { connectionFlags, toolSettings, withBrokers } from './connection.ts';
import type { Flags } from './flags.ts';
import { type KafkaTool, printLine, printRows } from './tool.ts';

const clusterFlags = { ...connectionFlags, 'include-fenced-brokers': '' } as const;

async function printEndpoints(cluster: Cluster, withFenced: boolean): Promise<void> {
  const brokers = (await describeCluster(cluster)).brokers.filter(({ isFenced }) => withFenced || !isFenced);
  const hostWidth = Math.max(0, ...brokers.map(({ host }) => host.length));
  const racks = brokers.flatMap(({ rack }) => rack?.length ?? []);
  printRows(
    [10, hostWidth, 10, racks.length > 0 ? Math.max(...racks) : 10, 10, 15],
    [
      ['ID', 'HOST', 'PORT', 'RACK', 'STATE', 'ENDPOINT_TYPE'],
      ...brokers.map(({ id, host, port, rack, isFenced }) => [
        id,
        host,
        port,
        rack,
        isFenced ? 'fenced' : 'unfenced',
        'broker',
      ]),
    ],
  );
}

const subcommands = new Map<string, (cluster: Cluster, withFenced: boolean) => Promise<void>>([
  ['cluster-id', async (cluster) => printLine(`Cluster ID: ${(await describeCluster(cluster)).clusterId}`)],
  ['list-endpoints', printEndpoints],
  ['api-versions', async (cluster) => (await import('./broker-api-versions.ts')).printApiVersions(cluster)],
]);

const unregisterCommand = '`caudal broker unregister ID`';
const names = [...subcommands.keys()].join(', ');

export const tool: KafkaTool = {
  summary: `describes the cluster; the subcommands are ${names}`,
  flags: clusterFlags,
  aliases: { b: 'bootstrap-server', c: 'command-config', config: 'command-config' },
  missing: ['bootstrap-controller', 'C', 'id', 'i'],
  replacements: { id: unregisterCommand, i: unregisterCommand },
  hasPrefixes: true,
  hasWords: true,
  async run(flags: Flags<keyof typeof clusterFlags>) {
    if (flags.words[0] === 'unregister')
      throw new UsageError(
        `Caudal's version of this tool does not have unregister; use ${unregisterCommand}`,
      );
    const subcommand = subcommands.get(flags.words.join(' '));
    if (subcommand === undefined) throw new UsageError(`The subcommand must be one of ${names}`);
    await withBrokers(toolSettings(flags), (cluster) =>
      cluster.retry(() => subcommand(cluster, flags.has('include-fenced-brokers'))),
    );
    return 0;
  },
};
