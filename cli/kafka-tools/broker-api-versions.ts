/** `kafka-broker-api-versions`. Health checks use it, because it fails at once if no broker answers. */
import { apiKey } from '../../common/protocol/api-keys.ts';
import { apisWithoutCodec } from '../../common/protocol/apis-without-codec.ts';
import { allApis } from '../../common/protocol/generated/all.ts';
import { commonVersion, type ServedVersions } from '../../client/api-versions.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ConnectionError } from '../../client/errors.ts';
import { CommandError } from '../terminal/failure.ts';
import { connectionFlags, toolCluster, toolSettings } from './connection.ts';
import { javaMessage } from './java-errors.ts';
import { type KafkaTool, printLine } from './tool.ts';

/** Only controllers have these APIs. The official tool does not list them as unsupported. */
const controllerKeys: readonly number[] = [52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 82];

export function versionLines(served: ServedVersions): string[] {
  const apis = [...allApis, ...apisWithoutCodec];
  return Object.entries(apiKey)
    .filter(([, key]) => served.has(key) || !controllerKeys.includes(key))
    .map(([name, key]) => {
      const range = served.get(key);
      if (range === undefined) return `${name}(${key}): UNSUPPORTED`;
      const versions = range.min === range.max ? `${range.min}` : `${range.min} to ${range.max}`;
      const usable = commonVersion(apis.find((api) => api.key === key)!, served);
      return `${name}(${key}): ${versions} [${usable === undefined ? 'unusable' : `usable: ${usable}`}]`;
    });
}

/** A broker that does not answer gets a line with its error, and does not fail the tool. */
export async function printApiVersions(cluster: Cluster): Promise<void> {
  for (const { nodeId, host, port, rack } of (await cluster.metadata([])).brokers) {
    const node = `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) ->`;
    try {
      const lines = versionLines((await cluster.node(nodeId)).served);
      printLine(`${node} (`);
      process.stdout.write(`\t${lines.join(',\n\t')}\n)\n`);
    } catch (error) {
      printLine(`${node} ERROR: ${error instanceof ConnectionError ? error.message : javaMessage(error)}`);
    }
  }
}

export const tool: KafkaTool = {
  summary: 'lists the brokers, and the versions of their APIs',
  flags: connectionFlags,
  async run(flags) {
    const cluster = await toolCluster(toolSettings(flags), 0);
    try {
      if ((await cluster.metadata([])).brokers.length === 0) throw new CommandError('No broker is active.');
      await printApiVersions(cluster);
      return 0;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      throw new CommandError(`Request METADATA failed on brokers [${error.address}]: ${error.message}`);
    } finally {
      cluster.close();
    }
  },
};
