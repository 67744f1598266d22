/**
 * Compares two clusters, OLD and NEW, with any broker from Apache Kafka 2.0 on. docs/reference/compare.md describes the rules.
 *
 * Invariants:
 * - No request changes a cluster: none creates a topic, joins a group or commits an offset.
 * - An operating error never rejects. It becomes a finding of the kind `unchecked`, and the other parts are still compared.
 * - One cluster is never compared with itself at the same address, because a mistyped address would then give the result `equal`.
 */
import { addressOf } from '../../common/port/network.ts';
import { metadataApi, type MetadataResponse } from '../../common/protocol/generated/metadata.ts';
import type { Cluster } from '../cluster.ts';
import { compareAcls, compareQuotas, compareUsers } from './access.ts';
import { compareGroups } from './groups.ts';
import { mirroredTopicsOf } from './mirrored.ts';
import { compareRecords } from './records/records.ts';
import { type Area, type ComparisonReport, Findings } from './report.ts';
import { compareSettings } from './settings.ts';
import { type BothSides, type Comparison, type ComparisonOptions, readBoth, SideError } from './sides.ts';
import { compareTopics } from './topics.ts';

/** First version of Metadata in which a client can forbid the creation of topics. */
const noCreationVersion = 4;

/** Both sides lead to the same running cluster. */
export class SameClusterError extends Error {
  override readonly name = 'SameClusterError';
}

function commonBrokerAddress({ OLD, NEW }: BothSides<MetadataResponse>): string | undefined {
  const inOld = new Set(OLD.brokers.map((broker) => addressOf(broker)));
  return NEW.brokers.map((broker) => addressOf(broker)).find((address) => inOld.has(address));
}

/** Returns false if a side cannot be used. The first connection is not retried, so a wrong address or password fails at once. */
async function connect(comparison: Comparison): Promise<boolean> {
  const place = { area: 'clusters', subject: 'connection' } as const;
  const metadata = await readBoth(comparison, place, async (cluster, side) => {
    if ((await cluster.any()).version(metadataApi) < noCreationVersion)
      throw new SideError(`${side} is too old; the comparison needs Apache Kafka 2.0 or later`);
    return cluster.metadata([]);
  });
  if (metadata === undefined) return false;
  const { clusterId } = metadata.OLD;
  if (clusterId !== null && clusterId === metadata.NEW.clusterId) {
    // The id alone is no proof: a restored or imported copy keeps it, but has other addresses.
    const address = commonBrokerAddress(metadata);
    if (address !== undefined)
      throw new SameClusterError(
        `OLD and NEW are the same cluster: both have the id ${clusterId} and a broker at ${address}`,
      );
    const message = `both sides have the id ${clusterId}, so they may be the same cluster`;
    comparison.findings.add({ kind: 'note', area: 'clusters', subject: 'cluster id', message });
  }
  return true;
}

async function compareAreas(comparison: Comparison): Promise<void> {
  const { skip = [], onProgress } = comparison.options;
  const begins = (area: Area): boolean => {
    if (skip.includes(area)) return false;
    onProgress?.({ area, share: undefined, compared: 0 });
    return true;
  };
  // The offsets of a group leave out the topics that the user may not describe, so groups need the list of topics too.
  const firstArea = (['topics', 'settings', 'records', 'groups'] as const).find(begins);
  const topics = firstArea === undefined ? [] : await compareTopics(comparison, firstArea);
  if (begins('settings') || !skip.includes('records')) {
    const policies = await compareSettings(comparison, topics, skip.includes('settings'));
    if (begins('records')) await compareRecords(comparison, topics, policies);
  }
  if (begins('groups')) await compareGroups(comparison);
  if (begins('acls')) await compareAcls(comparison);
  if (begins('users')) await compareUsers(comparison);
  if (begins('quotas')) await compareQuotas(comparison);
  if (comparison.compareSchemas !== undefined && begins('schemas')) await comparison.compareSchemas();
}

/**
 * The caller closes both clients. Their retry timeout limits each wait for a leader or a coordinator. Rejects with SameClusterError.
 */
export async function compareClusters(
  clusters: BothSides<Cluster>,
  options: ComparisonOptions,
): Promise<ComparisonReport> {
  const comparison: Comparison = { clusters, options, findings: new Findings() };
  const isConnected = await connect(comparison);
  const compareSchemas = isConnected ? await options.findRegistries?.(comparison) : undefined;
  if (isConnected)
    await compareAreas({ ...comparison, compareSchemas, mirroredTopics: await mirroredTopicsOf(comparison) });
  return comparison.findings.report(options.skip ?? [], options.all === true, compareSchemas !== undefined);
}
