/**
 * Requests to one broker at the address of its pod. Identity and health come from the admin endpoint, settings use the Kafka
 * protocol. Each request opens and closes its own connection: requests are rare, and another pod may soon get the same address.
 */
import { systemClientPorts } from '../../common/os/client-ports.ts';
import { addressOf } from '../../common/port/network.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  describeConfigsRequestResource,
} from '../../common/protocol/generated/describe-configs.ts';
import type { DescribeConfigsResponseConfig } from '../../common/protocol/generated/describe-configs.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestConfig,
  incrementalAlterConfigsRequestResource,
} from '../../common/protocol/generated/incremental-alter-configs.ts';
import {
  unregisterBrokerApi,
  unregisterBrokerRequest,
} from '../../common/protocol/generated/unregister-broker.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { Connection, type ConnectionOptions } from '../../client/connection.ts';
import { ApiError } from '../../client/errors.ts';
import { describeBalance } from '../../client/admin/balance/requests.ts';
import { deletedTopicsOn } from '../../client/admin/deleted-topics.ts';
import { featureLevelsOf, setFeatureLevel } from '../../client/admin/features.ts';
import { describeKeptRecordsApi } from '../../common/protocol/generated/describe-kept-records.ts';
import { describeScrubApi } from '../../common/protocol/generated/describe-scrub.ts';
import { describeLogDirsApi } from '../../common/protocol/generated/describe-log-dirs.ts';
import type { BucketStatus } from '../../common/admin-api/bucket-status.ts';
import type { ClusterOverview } from '../../common/admin-api/cluster-overview.ts';
import type { DescribeBalanceResponse } from '../../common/protocol/generated/describe-balance.ts';
import type { IntegerMap } from '../api/schema.ts';
import type {
  BrokerAddress,
  BrokerAdmin,
  BrokerDisk,
  BrokerIdentity,
  Setting,
  SettingsChange,
  SettingType,
  TlsIdentity,
  VolumeSpace,
} from '../broker-cluster/broker-admin.ts';
import { isAlteredHidden, settingLayers } from '../broker-cluster/settings/setting-layers.ts';
import { BrokersUnavailableError } from '../runtime/brokers.ts';
import type { ObjectCache } from '../runtime/object-cache.ts';
import { askAt, type AskOptions, healthAt } from './admin-http.ts';
import { withBrokerErrors } from './failures.ts';
import { OperatorIdentity, portsWith } from './operator-identity.ts';
import { metadataApi, metadataRequest } from '../../common/protocol/generated/metadata.ts';

const connectionOptions: ConnectionOptions = {
  clientId: 'caudal-operator',
  connectTimeoutMs: 3_000,
  requestTimeoutMs: 10_000,
};
/** Short, since the reconciliation waits. A healthy broker responds in milliseconds. */
const httpTimeoutMs = 3_000;

const namedPartitionsMax = 20;

const brokerResource = 4;
const operation = { set: 0, delete: 1 } as const;
/** Types of settings by their code in the protocol. All others are strings. */
const types: ReadonlyMap<number, SettingType> = new Map([
  [1, 'boolean'],
  [3, 'number'],
  [4, 'number'],
  [5, 'number'],
  [6, 'number'],
  [7, 'list'],
]);

const settingOf = ({
  name,
  value,
  readOnly,
  isSensitive,
  configType,
  synonyms,
}: DescribeConfigsResponseConfig): Setting => ({
  name,
  type: types.get(configType) ?? 'text',
  // A hidden value never equals that of the spec. Only the annotation of a new pod shows that the broker has it.
  readOnly: readOnly || isSensitive,
  value,
  ...settingLayers(name, synonyms),
  ...(!readOnly && isAlteredHidden(name, synonyms) && { isAlteredHidden: true }),
});

const urlOf = ({ host, adminPort: port, usesTls }: BrokerAddress): string =>
  `${usesTls ? 'https' : 'http'}://${addressOf({ host, port })}`;

const asCluster = (connection: Connection): Parameters<typeof featureLevelsOf>[0] => ({
  any: async () => connection,
  askAdmin: connection.request.bind(connection),
});

/** Releases before 0.3.0 keep no records. */
async function keptBytesAt(connection: Connection): Promise<number> {
  if (!connection.serves(describeKeptRecordsApi)) return 0;
  const response = await connection.request(describeKeptRecordsApi, { topic: null, listsBucket: false });
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the kept records');
  return response.entries.reduce((sum, one) => sum + (one.isInBucket || one.isRoutine ? 0 : one.bytes), 0);
}

/** Releases before 0.6.0 delete such logs at once. */
async function leavingLogsAt(connection: Connection): Promise<number> {
  if (!connection.serves(describeScrubApi)) return 0;
  const response = await connection.request(describeScrubApi, {});
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the scrubber');
  return response.leavingLogs;
}

/** The safety routes leave out deleted topics, which no client misses. But an undelete needs their records. */
async function deletedOfflinePartitions(connection: Connection): Promise<readonly string[]> {
  const { topics = [] } = (await deletedTopicsOn(connection)) ?? {};
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ leaderId }, index) => (leaderId < 0 ? [`${name}-${index} (deleted)`] : [])),
  );
}

export class KafkaBrokerAdmin implements BrokerAdmin {
  readonly #ports = systemClientPorts();
  readonly #cache: ObjectCache | undefined;

  /** `cache` has the Secrets with the identity of the operator. */
  constructor(cache?: ObjectCache) {
    this.#cache = cache;
  }

  async identity(address: BrokerAddress): Promise<BrokerIdentity> {
    const url = urlOf(address);
    const options = await this.#optionsFor(address);
    const [answer, health] = await Promise.all([
      askAt(url, '/v1/broker', options),
      healthAt(url, '/readyz', options),
    ]);
    const { nodeId, clusterId, version } = answer as Readonly<Record<string, unknown>>;
    if (typeof nodeId !== 'number' || typeof version !== 'string') {
      throw new BrokersUnavailableError(`${url} sent no broker id or no version`);
    }
    return {
      id: nodeId,
      clusterId: typeof clusterId === 'string' ? clusterId : '',
      version,
      serving: health.state !== 'failed',
      health: health.reasons.join('; '),
      restartHelps: health.restartHelps,
      ...(health.restore && { restore: health.restore }),
    };
  }

  async problemsOf(
    address: BrokerAddress,
    settings: ReadonlyMap<string, string>,
  ): Promise<readonly string[]> {
    const answer = await askAt(urlOf(address), '/v1/settings/check', {
      method: 'POST',
      body: { settings: Object.fromEntries(settings) },
      ...(await this.#optionsFor(address)),
    });
    const { problems } = answer as { readonly problems?: unknown };
    return Array.isArray(problems) ? problems.filter((problem) => typeof problem === 'string') : [];
  }

  async settings(address: BrokerAddress, brokerId: number): Promise<readonly Setting[]> {
    const request = describeConfigsRequest({
      resources: [
        describeConfigsRequestResource({
          resourceType: brokerResource,
          resourceName: String(brokerId),
          configurationKeys: null,
        }),
      ],
      includeSynonyms: true,
    });
    return this.#connected(address, async (connection) => {
      const { results } = await connection.request(describeConfigsApi, request);
      const [answer] = results;
      throwUnlessNone(brokerId, answer);
      return (answer?.configs ?? []).map(settingOf);
    });
  }

  async alter(address: BrokerAddress, brokerId: number, { set, remove }: SettingsChange): Promise<void> {
    const configs = [
      ...[...set].map(([name, value]) => ({ name, value, configOperation: operation.set })),
      ...remove.map((name) => ({ name, value: null, configOperation: operation.delete })),
    ].map(incrementalAlterConfigsRequestConfig);
    const resource = incrementalAlterConfigsRequestResource({
      resourceType: brokerResource,
      resourceName: String(brokerId),
      configs,
    });
    const request = incrementalAlterConfigsRequest({ resources: [resource], validateOnly: false });
    await this.#connected(address, async (connection) => {
      const { responses } = await connection.request(incrementalAlterConfigsApi, request);
      throwUnlessNone(brokerId, responses[0]);
    });
  }

  async disk(address: BrokerAddress): Promise<BrokerDisk | undefined> {
    const [{ results }, keptBytes, leavingLogs] = await this.#connected(address, (connection) =>
      Promise.all([
        connection.request(describeLogDirsApi, { topics: null }),
        keptBytesAt(connection),
        leavingLogsAt(connection),
      ]),
    );
    const [folder] = results;
    if (folder?.errorCode !== errorCode.NONE || folder.usableBytes < 0) return undefined;
    const replicas = folder.topics.flatMap(({ partitions }) => partitions);
    const storedBytes = replicas.reduce((sum, { partitionSize }) => sum + partitionSize, 0);
    return { storedBytes, keptBytes, leavingLogs };
  }

  async space(address: BrokerAddress): Promise<VolumeSpace | undefined> {
    const { results } = await this.#connected(address, (connection) =>
      connection.request(describeLogDirsApi, { topics: [] }),
    );
    const { totalBytes = -1, usableBytes = -1 } = results[0] ?? {};
    return totalBytes <= 0 || usableBytes < 0 ? undefined : { totalBytes, freeBytes: usableBytes };
  }

  copiedBytes(address: BrokerAddress, id: number): Promise<number> {
    return this.#connected(address, async (connection) => {
      const metadata = await connection.request(metadataApi, metadataRequest({ topics: null }));
      const topics = metadata.topics.flatMap(({ name, partitions: all }) => {
        const partitions = all
          .filter(({ replicaNodes, isrNodes }) => replicaNodes.includes(id) && !isrNodes.includes(id))
          .map(({ partitionIndex }) => partitionIndex);
        return name === null || partitions.length === 0 ? [] : [{ topic: name, partitions }];
      });
      const { results } = await connection.request(describeLogDirsApi, { topics });
      const replicas = results[0]?.topics.flatMap(({ partitions }) => partitions) ?? [];
      return replicas.reduce((sum, { partitionSize }) => sum + partitionSize, 0);
    });
  }

  async bucket(address: BrokerAddress): Promise<BucketStatus> {
    return (await askAt(urlOf(address), '/v1/bucket', await this.#optionsFor(address))) as BucketStatus;
  }

  async overview(address: BrokerAddress): Promise<ClusterOverview> {
    const answer = await askAt(urlOf(address), '/v1/brokers', await this.#optionsFor(address));
    if (!Array.isArray((answer as Partial<ClusterOverview>).brokers))
      throw new BrokersUnavailableError(`${urlOf(address)} sent no list of brokers`);
    return answer as ClusterOverview;
  }

  balance(address: BrokerAddress): Promise<DescribeBalanceResponse | undefined> {
    return this.#connected(address, (connection) => describeBalance(asCluster(connection)));
  }

  async avoidableLosses(address: BrokerAddress, brokerIds: readonly number[]): Promise<string> {
    const path = `/v1/safety/stop?broker=${brokerIds.join()}`;
    const answer = (await askAt(urlOf(address), path, await this.#optionsFor(address))) as StopSafety;
    if (answer.safe === true || (answer.waitHelps === false && brokerIds.length === 1)) return '';
    const words = (answer.problems ?? []).map(({ kind, names }) => `${kind} (${names.join(', ')})`);
    return words.length === 0 ? 'an answer of another broker' : words.join(' and ');
  }

  async offlinePartitions(address: BrokerAddress): Promise<readonly string[]> {
    // Deleted topics are read twice, so that neither a deletion nor an undelete in between hides a topic.
    const names = new Set([
      ...(await this.#connected(address, deletedOfflinePartitions)),
      ...(await this.#visibleOfflinePartitions(address)),
      ...(await this.#connected(address, deletedOfflinePartitions)),
    ]);
    return [...names].slice(0, namedPartitionsMax);
  }

  async #visibleOfflinePartitions(address: BrokerAddress): Promise<readonly string[]> {
    const url = urlOf(address);
    const { problems } = (await askAt(
      url,
      '/v1/safety/recovered',
      await this.#optionsFor(address),
    )) as StopSafety;
    if (problems === undefined) throw new BrokersUnavailableError(`${url} sent no list of problems`);
    return problems.find(({ kind }) => kind === 'offline-partitions')?.names ?? [];
  }

  features(address: BrokerAddress): Promise<IntegerMap> {
    return this.#connected(address, (connection) => featureLevelsOf(asCluster(connection)));
  }

  setFeatureLevel(address: BrokerAddress, name: string, level: number): Promise<boolean> {
    return this.#connected(address, async (connection) => {
      const broker = asCluster(connection);
      if (((await featureLevelsOf(broker))[name] ?? 0) === level) return false;
      await setFeatureLevel(broker, { name, level, validateOnly: false });
      return true;
    });
  }

  async unregister(address: BrokerAddress, brokerId: number): Promise<void> {
    await this.#connected(address, async (connection) => {
      const answer = await connection.request(unregisterBrokerApi, unregisterBrokerRequest({ brokerId }));
      // Another operator may have been faster.
      if (answer.errorCode !== errorCode.BROKER_ID_NOT_REGISTERED) throwUnlessNone(brokerId, answer);
    });
  }

  async accepts({ host, kafkaPort: port }: BrokerAddress, identity: TlsIdentity): Promise<boolean> {
    try {
      // With TLS 1.3, a client learns of a refusal only by its first request, which `open` sends.
      (
        await Connection.open(await portsWith(this.#ports, identity), { host, port }, connectionOptions)
      ).close();
      return true;
    } catch {
      return false;
    }
  }

  async #optionsFor(address: BrokerAddress): Promise<AskOptions> {
    const identity = new OperatorIdentity(this.#cache, address.cluster);
    return { timeoutMs: httpTimeoutMs, ...(await identity.credentialsFor(urlOf(address))) };
  }

  #connected<T>(
    { cluster, host, kafkaPort: port, usesTls }: BrokerAddress,
    work: (connection: Connection) => Promise<T>,
  ): Promise<T> {
    return withBrokerErrors(async () => {
      const ports = usesTls ? new OperatorIdentity(this.#cache, cluster).secure(this.#ports) : this.#ports;
      const connection = await Connection.open(ports, { host, port }, connectionOptions);
      try {
        return await work(connection);
      } finally {
        connection.close();
      }
    });
  }
}

interface StopSafety {
  readonly safe?: boolean;
  readonly waitHelps?: boolean;
  readonly problems?: readonly { readonly kind: string; readonly names: readonly string[] }[];
}

interface Answer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

function throwUnlessNone(brokerId: number, answer: Answer | undefined): void {
  const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
  if (code !== errorCode.NONE) throw new ApiError(code, `broker ${brokerId}`, answer?.errorMessage);
}
