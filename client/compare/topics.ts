/** Compares the names, partition counts and replication factors of topics. No request creates a topic. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../common/protocol/generated/metadata.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import {
  allNames,
  exactNames,
  matchesPattern,
  narrowerPatterns,
  probeNames,
  selects,
} from './name-filter.ts';
import type { Area } from './report.ts';
import {
  type BothSides,
  type Comparison,
  keysOfBoth,
  onlyIn,
  orUnchecked,
  readBoth,
  sideError,
  sideNames,
} from './sides.ts';

/** A topic that both sides have. */
export interface TopicPair {
  readonly name: string;
  readonly metadata: BothSides<MetadataResponseTopic>;
}

type TopicsByName = Map<string, MetadataResponseTopic>;

/** The brokers keep their own state in these topics, so two clusters never have the same records in them. */
const brokerTopics: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  '__remote_log_metadata',
]);

const absentCodes: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.INVALID_TOPIC_EXCEPTION,
]);

async function topicsOf(cluster: Cluster, names: readonly string[] | null): Promise<TopicsByName> {
  const { topics } = await cluster.retry(() => cluster.metadata(names));
  return new Map(topics.map((topic) => [topic.name ?? '', topic]));
}

/** Returns the metadata of the selected topics. Each name has an entry on each side, perhaps with an error. */
async function selectedTopics(
  comparison: Comparison,
  area: Area,
): Promise<BothSides<TopicsByName> | undefined> {
  const filter = comparison.options.topics ?? allNames;
  const place = { area, subject: 'all topics' };
  const listed = await readBoth(comparison, place, (cluster) => topicsOf(cluster, null));
  if (listed === undefined) return undefined;
  const isInternal = (name: string): boolean =>
    brokerTopics.has(name) || sideNames.some((side) => listed[side].get(name)?.isInternal === true);
  const isComparedAsSchemas = (name: string): boolean =>
    name === '_schemas' && comparison.compareSchemas !== undefined && !filter.include.includes(name);
  const names = [...new Set([...keysOfBoth(listed), ...exactNames(filter)])]
    .filter((name) => selects(filter, name) && !isInternal(name) && !isComparedAsSchemas(name))
    .sort();
  for (const { pattern, message } of narrowerPatterns(filter, [...keysOfBoth(listed)]))
    comparison.findings.add({ kind: 'note', area, subject: `topics ${pattern}`, message });
  const probes = probeNames(filter, names);
  return readBoth(comparison, place, async (cluster, side) => {
    // A topic that is not listed may be hidden from the user. Only a request for its name tells that.
    const unlisted = names.filter((name) => !listed[side].has(name));
    const asked = await topicsOf(cluster, [...new Set([...unlisted, ...probes.map(({ name }) => name)])]);
    for (const { pattern, name } of probes) {
      if (asked.get(name)?.errorCode !== errorCode.TOPIC_AUTHORIZATION_FAILED) continue;
      const message = `the user of ${side} may not describe all of these topics, so some may be hidden`;
      comparison.findings.add({ kind: 'unchecked', area, subject: `topics ${pattern}`, message });
    }
    const found: TopicsByName = new Map();
    for (const name of names) {
      const topic = listed[side].get(name) ?? asked.get(name);
      if (topic === undefined) throw new ApiError(errorCode.UNKNOWN_SERVER_ERROR, name, 'no response');
      found.set(name, topic);
    }
    return found;
  });
}

function compareShape({ findings }: Comparison, { name, metadata }: TopicPair): void {
  const place = { area: 'topics', subject: name, topic: name } as const;
  const inOld = metadata.OLD.partitions;
  const inNew = metadata.NEW.partitions;
  if (inOld.length !== inNew.length) {
    const message = `the partition count is ${inOld.length} in OLD, and ${inNew.length} in NEW`;
    findings.add({ ...place, kind: 'difference', message });
  }
  const oldFactor = inOld[0]?.replicaNodes.length;
  const newFactor = inNew[0]?.replicaNodes.length;
  if (oldFactor !== newFactor) {
    const message = `the replication factor is ${oldFactor} in OLD, and ${newFactor} in NEW`;
    findings.add({ ...place, kind: 'note', message });
  }
}

/**
 * Returns the selected topics that both sides have. Other areas need them, so this runs also if the area `topics` is skipped. It then
 * reports only what it could not read, under `area`.
 */
export async function compareTopics(comparison: Comparison, area: Area): Promise<TopicPair[]> {
  const { findings, options } = comparison;
  const topics = await selectedTopics(comparison, area);
  if (topics === undefined) return [];
  const pairs: TopicPair[] = [];
  const existing: string[] = [];
  for (const name of topics.OLD.keys()) {
    const metadata = { OLD: topics.OLD.get(name)!, NEW: topics.NEW.get(name)! };
    const present = sideNames.filter((side) => !absentCodes.has(metadata[side].errorCode));
    if (present.length === 0) continue;
    existing.push(name);
    const place = { area, subject: name, topic: name };
    await orUnchecked(findings, place, async () => {
      for (const side of present) {
        const code = metadata[side].errorCode;
        if (code !== errorCode.NONE) throw sideError(side, new ApiError(code, name));
      }
      if (present.length === 2) pairs.push({ name, metadata });
      if (area !== 'topics') return;
      findings.addCompared(area, 1);
      if (present.length === 2) compareShape(comparison, { name, metadata });
      else findings.add({ ...place, kind: 'difference', message: onlyIn(present[0]!) });
    });
  }
  for (const pattern of options.topics?.include ?? []) {
    if (existing.some((name) => matchesPattern(pattern, name))) continue;
    const message = 'neither side has such a topic to compare';
    findings.add({ kind: 'unchecked', area, subject: `topics ${pattern}`, message });
  }
  return pairs;
}
