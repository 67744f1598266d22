/**
 * Reads the facts about a cluster of Apache Kafka.
 *
 * Invariants:
 * - No request changes the cluster. Metadata is only requested for all topics or for none, so no topic is created.
 * - Each fact that is missing has an entry in `unread`. That includes what Kafka leaves out without an error if a right is missing.
 */
import type { KafkaSettings } from '../../../broker/offline/kafka-settings.ts';
import { describeAcls } from '../../../client/admin/acls.ts';
import { describeCluster } from '../../../client/admin/cluster-description.ts';
import { type ConfigEntry, describeConfigs } from '../../../client/admin/configs.ts';
import { describeFeatures } from '../../../client/admin/features.ts';
import { describeScramCredentials } from '../../../client/admin/scram-credentials.ts';
import { commonVersion } from '../../../client/api-versions.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError, KafkaClientError, UnsupportedApiError } from '../../../client/errors.ts';
import { type GroupListing, listGroups } from '../../../client/groups/groups.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import { describeClusterApi } from '../../../common/protocol/generated/describe-cluster.ts';
import {
  describeLogDirsApi,
  describeLogDirsRequest,
} from '../../../common/protocol/generated/describe-log-dirs.ts';
import type { MetadataResponse } from '../../../common/protocol/generated/metadata.ts';
import {
  type BrokerFacts,
  type KafkaFacts,
  listed,
  type ReplicaSize,
  type TopicFacts,
  type Unread,
} from './facts.ts';
import { releaseOf } from './release.ts';

const topicsPerRequest = 200;
/** The first version of DescribeCluster that lists more brokers than Metadata. */
const fencedBrokersVersion = 2;

/** The source of an entry is that of its first synonym, which may be another setting, such as the same time in another unit. */
const isGivenToBroker = ({ name, source, synonyms = [] }: ConfigEntry): boolean =>
  synonyms.length === 0
    ? source !== 'default'
    : synonyms.some((synonym) => synonym.name === name && synonym.source !== 'default');

const isGivenToTopic = ({ source }: ConfigEntry): boolean => source === 'topic';

function settingsOf(
  entries: readonly ConfigEntry[],
  isGiven: (entry: ConfigEntry) => boolean,
): KafkaSettings {
  const given = new Map<string, string | null>();
  const defaults = new Map<string, string>();
  for (const entry of entries) {
    if (isGiven(entry)) given.set(entry.name, entry.value);
    else if (entry.source === 'default' && entry.value !== null) defaults.set(entry.name, entry.value);
  }
  return { given, defaults };
}

function reasonOf(error: KafkaClientError, right: string): string {
  if (error instanceof UnsupportedApiError) return `this version of Kafka has no ${error.api}`;
  const isDenied = error instanceof ApiError && error.code === errorCode.CLUSTER_AUTHORIZATION_FAILED;
  return isDenied ? `the user needs ${right} on the cluster` : error.message;
}

class ClusterReader {
  readonly #cluster: Cluster;
  readonly #unread: Unread[] = [];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async read(): Promise<KafkaFacts> {
    const cluster = this.#cluster;
    // A wrong address or password fails here at once.
    await cluster.any();
    const metadata = await cluster.retry(() => cluster.metadata(null));
    const ids = await this.#brokerIds(metadata);
    const running = new Set(metadata.brokers.map(({ nodeId }) => nodeId));
    const [brokers, topics, acls, users] = await Promise.all([
      Promise.all(ids.map((id) => this.#broker(id, running.has(id)))),
      this.#topics(metadata),
      this.#attempt('the ACLs', () => this.#aclCount()),
      this.#attempt('the SCRAM users', async () => {
        // An empty list asks for all users, as null does. Kafka 3.9 never answers null if the right is missing.
        const credentials = await describeScramCredentials(cluster, []);
        return new Set(credentials.map(({ user }) => user)).size;
      }),
    ]);
    this.#noteHiddenTopics(brokers, topics);
    const groups = await this.#groups(brokers);
    const unread = this.#unread.toSorted((left, right) => left.what.localeCompare(right.what, 'en'));
    return { clusterId: metadata.clusterId, brokers, topics, groups, acls, users, unread };
  }

  /** Returns undefined if `read` fails, and notes the reason. `right` is the operation on the cluster that Kafka requires. */
  async #attempt<T>(what: string, read: () => Promise<T>, right = 'Describe'): Promise<T | undefined> {
    try {
      return await this.#cluster.retry(read);
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.#unread.push({ what, reason: reasonOf(error, right) });
      return undefined;
    }
  }

  /** Metadata lists only the brokers that run. The others still have replicas, or are registered. */
  async #brokerIds({ brokers, topics }: MetadataResponse): Promise<number[]> {
    const described = await this.#attempt('the registered brokers', async () => {
      const version = commonVersion(describeClusterApi, (await this.#cluster.any()).served) ?? -1;
      return version >= fencedBrokersVersion ? describeCluster(this.#cluster) : undefined;
    });
    const ids = new Set([
      ...brokers.map(({ nodeId }) => nodeId),
      ...(described?.brokers ?? []).map(({ id }) => id),
      ...topics.flatMap(({ partitions }) => partitions.flatMap(({ replicaNodes }) => replicaNodes)),
    ]);
    return [...ids].sort((left, right) => left - right);
  }

  async #broker(id: number, isRunning: boolean): Promise<BrokerFacts> {
    const cluster = this.#cluster;
    if (!isRunning) {
      this.#unread.push({ what: `broker ${id}`, reason: 'it does not run' });
      return { id };
    }
    const software = await this.#attempt(`broker ${id}`, async () => {
      const connection = await cluster.node(id);
      const features = await describeFeatures({
        any: () => Promise.resolve(connection),
        askAdmin: (api, request) => connection.request(api, request),
      });
      return { features, release: releaseOf(connection.served, features) };
    });
    if (software === undefined) return { id };
    const readSettings = async (): Promise<KafkaSettings> => {
      const name = String(id);
      const found = await describeConfigs(cluster, 'broker', [name], {
        rejectsErrors: true,
        withSynonyms: true,
      });
      const entries = found.get(name);
      if (entries === undefined) throw new ApiError(errorCode.UNKNOWN_SERVER_ERROR, `broker ${id}`);
      return settingsOf(entries, isGivenToBroker);
    };
    const settings = await this.#attempt(`the settings of broker ${id}`, readSettings, 'DescribeConfigs');
    const replicas = await this.#attempt(`the sizes on broker ${id}`, () => this.#replicaSizes(id));
    return { id, ...software, settings, replicas };
  }

  async #replicaSizes(id: number): Promise<ReplicaSize[]> {
    const connection = await this.#cluster.node(id);
    const response = await connection.request(describeLogDirsApi, describeLogDirsRequest({ topics: null }));
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `broker ${id}`);
    // Before version 3 of the API, a user without the right gets no folders and no error.
    if (response.results.length === 0)
      throw new ApiError(errorCode.CLUSTER_AUTHORIZATION_FAILED, `broker ${id}`);
    return response.results.flatMap(({ errorCode: code, logDir, topics }) => {
      if (code !== errorCode.NONE) throw new ApiError(code, logDir);
      return topics.flatMap(({ name: topic, partitions }) =>
        partitions
          .filter(({ isFutureKey }) => !isFutureKey)
          .map(({ partitionIndex, partitionSize }) => ({
            topic,
            partition: partitionIndex,
            bytes: partitionSize,
          })),
      );
    });
  }

  async #topics(metadata: MetadataResponse): Promise<TopicFacts[]> {
    const topics: TopicFacts[] = [];
    for (const { name, isInternal, partitions, errorCode: code } of metadata.topics) {
      if (code !== errorCode.NONE) this.#unread.push({ what: `topic ${name}`, reason: errorName(code) });
      else
        topics.push({ name: name ?? '', isInternal, partitions: partitions.map(({ isrNodes }) => isrNodes) });
    }
    topics.sort((left, right) => (left.name < right.name ? -1 : 1));
    const settings = await this.#topicSettings(
      topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name),
    );
    return topics.map((topic) => ({ ...topic, settings: settings.get(topic.name) }));
  }

  async #topicSettings(names: readonly string[]): Promise<Map<string, KafkaSettings>> {
    const settings = new Map<string, KafkaSettings>();
    for (let start = 0; start < names.length; start += topicsPerRequest) {
      const some = names.slice(start, start + topicsPerRequest);
      const found = await this.#attempt(`the settings of ${listed('topic', names.slice(start))}`, () =>
        describeConfigs(this.#cluster, 'topic', some),
      );
      if (found === undefined) break;
      for (const [name, entries] of found) settings.set(name, settingsOf(entries, isGivenToTopic));
      const refused = some.filter((name) => !found.has(name));
      if (refused.length > 0)
        this.#unread.push({
          what: `the settings of ${listed('topic', refused)}`,
          reason: 'the user needs DescribeConfigs on the topic, or the topic was just deleted',
        });
    }
    return settings;
  }

  /** Kafka leaves the topics that a user may not describe out of Metadata, without an error. The folders of the brokers have them all. */
  #noteHiddenTopics(brokers: readonly BrokerFacts[], topics: readonly TopicFacts[]): void {
    const visible = new Set(topics.map(({ name }) => name));
    const stored = new Set(brokers.flatMap(({ replicas = [] }) => replicas.map(({ topic }) => topic)));
    const hidden = [...stored].filter((name) => !visible.has(name)).sort();
    if (hidden.length > 0)
      this.#unread.push({
        what: listed('topic', hidden),
        reason: 'the user needs Describe on the topic, or the topic was just created',
      });
    if (brokers.every(({ replicas }) => replicas === undefined))
      this.#unread.push({
        what: 'the topics that the user may not describe',
        reason: 'only the sizes on the brokers show whether there are any',
      });
  }

  /** Each broker lists its own groups. Without Describe on the cluster, which the sizes need too, it silently lists only some. */
  async #groups(brokers: readonly BrokerFacts[]): Promise<GroupListing[] | undefined> {
    if (brokers.every(({ replicas }) => replicas !== undefined))
      return this.#attempt('the groups', () => listGroups(this.#cluster));
    this.#unread.push({
      what: 'the groups',
      reason: 'a complete list needs all brokers, and Describe on the cluster',
    });
    return undefined;
  }

  async #aclCount(): Promise<number> {
    try {
      return (await describeAcls(this.#cluster)).length;
    } catch (error) {
      if (error instanceof ApiError && error.code === errorCode.SECURITY_DISABLED) return 0;
      throw error;
    }
  }
}

/** Rejects with a KafkaClientError only if no broker returns metadata. */
export const readKafkaFacts = (cluster: Cluster): Promise<KafkaFacts> => new ClusterReader(cluster).read();
