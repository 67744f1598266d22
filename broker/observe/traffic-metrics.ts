// Counts traffic, for metrics. This code runs for every request, so it caches its metric cells, by API key and by topic name. The
// first traffic of a topic creates its series, and they are removed with the topic. Callers pass only names of existing topics, so
// that clients cannot create series.

import type { MetricCell, MetricHistogram, MetricRegistry } from '../../common/base/metrics.ts';
import { endpointMetrics, storageMetrics, topicMetrics } from './tables/broker-metrics.ts';
import { apiKey } from '../../common/protocol/api-keys.ts';
import { errorCode as codes, errorName } from '../../common/protocol/error-codes.ts';
import type { ConnectionEnd, LoginResult, ObservedRequest } from '../server/request-observer.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { TrafficObserver } from '../server/traffic.ts';
import { GroupCounters } from './group-counters.ts';
import { OldRequestCounter } from './old-request-counter.ts';
import type { SendPath } from '../log/read/read-result.ts';

const apiNames: ReadonlyMap<number, string> = new Map(
  Object.entries(apiKey).map(([name, key]): [number, string] => [key, name]),
);

class ApiCounters {
  readonly #registry: MetricRegistry;
  readonly name: string;
  readonly requestBytes: MetricCell;
  readonly responseBytes: MetricCell;
  readonly seconds: MetricHistogram;
  readonly #requests: (MetricCell | undefined)[] = [];
  /** The index is the error code plus 1, because the lowest code is -1. */
  readonly #errors: (MetricCell | undefined)[] = [];

  constructor(registry: MetricRegistry, key: number) {
    this.#registry = registry;
    this.name = apiNames.get(key) ?? String(key);
    this.requestBytes = registry.cell(endpointMetrics.requestBytes, [this.name]);
    this.responseBytes = registry.cell(endpointMetrics.responseBytes, [this.name]);
    this.seconds = registry.histogram(endpointMetrics.requestSeconds, [this.name]);
  }

  requests(version: number): MetricCell {
    return (this.#requests[version] ??= this.#registry.cell(endpointMetrics.requests, [
      this.name,
      String(version),
    ]));
  }

  errors(code: number): MetricCell {
    return (this.#errors[code + 1] ??= this.#registry.cell(endpointMetrics.requestErrors, [
      this.name,
      errorName(code),
    ]));
  }
}

type TopicMetric = keyof typeof topicMetrics;

/** The series of one topic. Each is created when it counts something for the first time. */
class TopicCounters {
  readonly #registry: MetricRegistry;
  readonly #labels: readonly string[];
  readonly #cells: Partial<Record<TopicMetric, MetricCell>> = {};

  constructor(registry: MetricRegistry, topic: string) {
    this.#registry = registry;
    this.#labels = [topic];
  }

  of(metric: TopicMetric): MetricCell {
    return (this.#cells[metric] ??= this.#registry.cell(topicMetrics[metric], this.#labels));
  }

  release(): void {
    for (const metric of Object.keys(this.#cells) as TopicMetric[])
      this.#registry.release(topicMetrics[metric], this.#labels);
  }
}

export class TrafficMetrics implements TrafficObserver {
  readonly #registry: MetricRegistry;
  readonly #apis: (ApiCounters | undefined)[] = [];
  readonly #topics = new Map<string, TopicCounters>();
  readonly #oldRequests: OldRequestCounter;
  readonly #sentBytes: Partial<Record<SendPath, MetricCell>> = {};
  readonly #diskReads: MetricCell;
  readonly groups: GroupCounters;

  constructor(registry: MetricRegistry) {
    this.#registry = registry;
    this.#oldRequests = new OldRequestCounter(registry);
    this.groups = new GroupCounters(registry);
    this.#diskReads = registry.cell(storageMetrics.diskReads);
    registry.declare(storageMetrics.sentBytes);
    for (const table of [topicMetrics, endpointMetrics])
      for (const definition of Object.values(table)) registry.declare(definition);
  }

  #api(key: number): ApiCounters {
    return (this.#apis[key] ??= new ApiCounters(this.#registry, key));
  }

  #topic(name: string): TopicCounters {
    let topic = this.#topics.get(name);
    if (topic === undefined) {
      topic = new TopicCounters(this.#registry, name);
      this.#topics.set(name, topic);
    }
    return topic;
  }

  onRequest({ apiKey: key, apiVersion, isOld, clientId, bytes, count }: ObservedRequest): void {
    const api = this.#api(key);
    api.requests(apiVersion).add(count);
    api.requestBytes.add(bytes);
    if (isOld) this.#oldRequests.cellOf(api.name, clientId).add(count);
  }

  onResponse(
    { apiKey: key, count }: ObservedRequest,
    errorCode: number,
    latencyMs: number,
    bytes: number,
  ): void {
    const api = this.#api(key);
    api.errors(errorCode).add(count);
    api.seconds.observe(latencyMs / 1000, count);
    api.responseBytes.add(bytes);
  }

  onConnection(listener: string): void {
    this.#registry.cell(endpointMetrics.connectionsOpened, [listener]).add(1);
  }

  onConnectionEnd(listener: string, reason: ConnectionEnd): void {
    this.#registry.cell(endpointMetrics.connectionsClosed, [listener, reason]).add(1);
  }

  onLogin(listener: string, mechanism: string, result: LoginResult): void {
    this.#registry.cell(endpointMetrics.logins, [listener, mechanism, result]).add(1);
  }

  onAppended(name: string, bytes: number, records: number): void {
    const topic = this.#topic(name);
    topic.of('produceRequests').add(1);
    topic.of('bytesIn').add(bytes);
    topic.of('messagesIn').add(records);
  }

  onRefused(name: string | undefined, errorCode: number, bytes: number): void {
    this.#api(apiKey.Produce).errors(errorCode).add(1);
    if (name === undefined) return;
    const topic = this.#topic(name);
    topic.of('produceRequests').add(1);
    topic.of('failedProduceRequests').add(1);
    if (errorCode === codes.MESSAGE_TOO_LARGE) topic.of('bytesRejected').add(bytes);
  }

  onLost(name: string, errorCode: number): void {
    this.#api(apiKey.Produce).errors(errorCode).add(1);
    this.#topic(name).of('failedProduceRequests').add(1);
  }

  onFetched(name: string, bytes: number, byFollower = false, path: SendPath = 'copy'): void {
    const topic = this.#topic(name);
    topic.of('fetchRequests').add(1);
    if (bytes === 0) return;
    topic.of(byFollower ? 'replicationBytesOut' : 'bytesOut').add(bytes);
    (this.#sentBytes[path] ??= this.#registry.cell(storageMetrics.sentBytes, [path])).add(bytes);
    // The measured disk does not see these reads.
    if (path !== 'copy') this.#diskReads.add(bytes);
  }

  onFetchFailed(name: string | undefined, errorCode: number): void {
    this.#api(apiKey.Fetch).errors(errorCode).add(1);
    if (name === undefined) return;
    const topic = this.#topic(name);
    topic.of('fetchRequests').add(1);
    topic.of('failedFetchRequests').add(1);
  }

  /** Call it after the broker has started. The requests that a deletion ends are then counted before their series go. */
  forgetDeletedTopics(metadata: MetadataView): void {
    metadata.subscribe((_, { topics }) => {
      for (const { name } of [...topics.deleted.values(), ...topics.renamed().map(({ before }) => before)]) {
        this.#topics.get(name)?.release();
        this.#topics.delete(name);
      }
    });
  }
}
