/**
 * Connections to the brokers of a cluster: bootstrap addresses, one connection per address, and lookup of partition leaders.
 *
 * Invariants:
 * - At most one connection attempt per address is in flight. A closed connection is opened again when it is needed.
 * - No connection is opened after `close`.
 * - `route` always requests fresh metadata. Callers cache the result.
 */
import { addressOf, type Endpoint } from '../common/port/network.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
  type MetadataResponse,
} from '../common/protocol/generated/metadata.ts';
import type { Api } from '../common/protocol/schema.ts';
import { Connection, type ConnectionOptions, type RequestOptions } from './connection.ts';
import { ApiError, ClientClosedError, ConnectionError, PartitionError } from './errors.ts';
import type { ClientPorts } from './ports.ts';
import { routeOf, type TopicRoute } from './route.ts';
import { withRetries } from './retry.ts';

/** Time for which an unknown topic is retried: other brokers know a new topic only after a short delay. */
const unknownTopicMs = 500;
/**
 * The same time if the request may create the topic. It is short too: a cluster that does not create topics automatically gives the
 * same response as a slow one.
 */
const creationMs = 3_000;

/** The version of Metadata in Kafka 2.4. */
const currentEpochsVersion = 9;

export interface ClusterOptions extends ConnectionOptions {
  readonly bootstrap: readonly Endpoint[];
  /** Time for which an operation with retriable errors is retried. */
  readonly retryTimeoutMs: number;
}

/** The connection to an address, or the attempt to open it. */
interface Link {
  readonly opening: Promise<Connection>;
  readonly reject: (error: unknown) => void;
  connection: Connection | undefined;
}

export class Cluster {
  readonly ports: ClientPorts;
  readonly #options: ClusterOptions;
  readonly #links = new Map<string, Link>();
  readonly #endpoints = new Map<number, Endpoint>();
  #preferred: Endpoint | undefined;
  #controllerId = -1;
  #mayHaveOutdatedEpochs = false;
  #closed = false;

  constructor(ports: ClientPorts, options: ClusterOptions) {
    this.ports = ports;
    this.#options = options;
  }

  get bootstrap(): readonly Endpoint[] {
    return this.#options.bootstrap;
  }

  get retryTimeoutMs(): number {
    return this.#options.retryTimeoutMs;
  }

  /** Retries `operation` while its errors are retriable. */
  retry<T>(operation: () => Promise<T>, timeoutMs: number = this.retryTimeoutMs): Promise<T> {
    return withRetries(this.ports, timeoutMs, operation);
  }

  /** Makes `any` try this address first. It is for a caller that knows which broker answers while another one hangs. */
  prefer(endpoint: Endpoint): void {
    this.#preferred = endpoint;
  }

  /** Returns an open connection to any broker, or connects to the first bootstrap address that accepts. */
  async any(): Promise<Connection> {
    if (this.#preferred !== undefined) {
      try {
        return await this.at(this.#preferred);
      } catch {
        this.#preferred = undefined;
      }
    }
    for (const { connection } of this.#links.values()) if (connection?.isOpen === true) return connection;
    let failure: unknown;
    for (const endpoint of this.#options.bootstrap) {
      try {
        return await this.at(endpoint);
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  }

  /** Returns a connection to broker `id`, at its address in the latest metadata. */
  async node(id: number): Promise<Connection> {
    if (!this.#endpoints.has(id)) await this.metadata([]);
    const endpoint = this.#endpoints.get(id);
    if (endpoint === undefined) {
      // It may be starting again.
      throw new ConnectionError(`broker ${id}`, 'unknown-host', `broker ${id} is not available`);
    }
    return this.at(endpoint);
  }

  /** Returns a connection for admin requests: to the controller, or to any broker if the metadata has no controller. */
  async admin(): Promise<Connection> {
    const { controllerId } = await this.metadata([]);
    return this.#endpoints.has(controllerId) ? this.node(controllerId) : this.any();
  }

  async askAdmin<Q, R>(api: Api<Q, R>, request: Q, options?: RequestOptions): Promise<R> {
    const connection = await this.admin();
    return connection.request(api, request, options);
  }

  get controllerId(): number {
    return this.#controllerId;
  }

  /**
   * Kafka 2.1 to 2.3 publish an outdated leader epoch during a reassignment (KAFKA-9212). The leader then refuses each request that has it.
   * Each election still raises the published epoch.
   */
  get mayHaveOutdatedEpochs(): boolean {
    return this.#mayHaveOutdatedEpochs;
  }

  /** Requests the metadata of topics by name, or of all topics with null. Errors of single topics are left to the caller. */
  async metadata(
    topics: readonly string[] | null,
    options: { readonly allowAutoTopicCreation?: boolean; readonly from?: Endpoint } = {},
  ): Promise<MetadataResponse> {
    const connection = await (options.from === undefined ? this.any() : this.at(options.from));
    const request = metadataRequest({
      topics: topics?.map((name) => metadataRequestTopic({ name })) ?? null,
      allowAutoTopicCreation: options.allowAutoTopicCreation ?? false,
    });
    const response = await connection.request(metadataApi, request);
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the cluster');
    this.#mayHaveOutdatedEpochs = connection.version(metadataApi) < currentEpochsVersion;
    this.#controllerId = response.controllerId;
    this.#endpoints.clear();
    for (const { nodeId, host, port } of response.brokers) this.#endpoints.set(nodeId, { host, port });
    return response;
  }

  /** Returns the leaders of the partitions of `topic`. Rejects with ApiError if the topic does not exist. */
  async route(topic: string, options?: { readonly allowAutoTopicCreation?: boolean }): Promise<TopicRoute> {
    return routeOf(topic, await this.metadata([topic], options));
  }

  /**
   * Like `route`, but retries until the topic exists and all its partitions have a leader. The timeout for a missing topic is
   * short, because its name is probably misspelled.
   */
  async routeWhenReady(
    topic: string,
    options: { readonly allowAutoTopicCreation?: boolean } = {},
  ): Promise<TopicRoute> {
    const timeoutMs = options.allowAutoTopicCreation === true ? creationMs : unknownTopicMs;
    await this.retry(() => this.route(topic, options), Math.min(this.retryTimeoutMs, timeoutMs));
    return this.retry(async () => {
      const route = await this.route(topic);
      const leaderless = route.partitions.find(({ leaderId }) => leaderId < 0);
      if (leaderless !== undefined) {
        throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, leaderless.partition);
      }
      return route;
    });
  }

  /** Rejects all pending requests, and all calls that still wait for a connection. */
  close(): void {
    this.#closed = true;
    for (const { connection, reject } of this.#links.values()) {
      if (connection === undefined) reject(new ClientClosedError());
      else connection.close();
    }
    this.#links.clear();
  }

  /** Returns the connection to an address. */
  at(endpoint: Endpoint): Promise<Connection> {
    const address = addressOf(endpoint);
    const known = this.#links.get(address);
    if (known !== undefined && (known.connection === undefined || known.connection.isOpen))
      return known.opening;
    if (this.#closed) return Promise.reject(new ClientClosedError());
    const { promise: opening, resolve, reject } = Promise.withResolvers<Connection>();
    const link: Link = { opening, reject, connection: undefined };
    this.#links.set(address, link);
    Connection.open(this.ports, endpoint, this.#options).then(
      (connection) => {
        link.connection = connection;
        if (this.#closed) connection.close();
        else resolve(connection);
      },
      (error: unknown) => {
        if (this.#links.get(address) === link) this.#links.delete(address);
        reject(error);
      },
    );
    return opening;
  }
}
