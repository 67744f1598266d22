// Answers the telemetry requests of clients (KIP-714). It keeps a summary of each instance's last push, and offers the push to the sink.
//
// A small payload without compression, as that of the built-in subscription, is decoded at once. Any other is decoded in steps, one in
// each turn of the event loop. Only a few of those are in flight, and further ones are throttled: a queue would delay the later requests
// on the connections of all waiting clients.
//
// An *instance* is one running client, known by its client instance id. The *sink* exports pushes through OpenTelemetry, if that is set up.

import type { Uuid } from '../../../common/base/brand.ts';
import { metadataTopicId, zeroUuid } from '../../../common/base/uuid.ts';
import type { ClientMetricsSink } from '../../../common/port/client-metrics.ts';
import {
  type CompressionCodec,
  compressionCodec,
  DecompressionError,
} from '../../../common/port/compression.ts';
import { errorCode, type ErrorName } from '../../../common/protocol/error-codes.ts';
import {
  getTelemetrySubscriptionsResponse,
  type GetTelemetrySubscriptionsResponse,
} from '../../../common/protocol/generated/get-telemetry-subscriptions.ts';
import type { PushTelemetryRequest } from '../../../common/protocol/generated/push-telemetry.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import type { TelemetryInstance } from './rules/telemetry-instance.ts';
import { type InstanceCaller, instanceKey, InstanceTable } from './rules/instance-table.ts';
import { DamagedProtobufError } from './rules/proto-cursor.ts';
import { type DecodedPush, decodePush } from './rules/push-decoder.ts';
import { isRequested, SubscriptionSet } from './rules/subscription-set.ts';
import type { StoredSubscriptions } from './rules/subscription.ts';
import { summarizedMetrics, summaryOf } from './rules/summary.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { InstanceReport } from '../../../common/admin-api/instance-report.ts';

const smallPayloadBytes = 8 * 1024;
export const largePushesMax = 16;
/** In Kafka's order of preference. */
const offeredCodecs = [
  compressionCodec.zstd,
  compressionCodec.lz4,
  compressionCodec.gzip,
  compressionCodec.snappy,
];

export type TelemetrySender = Omit<InstanceCaller, 'instanceId'>;

export interface ClientTelemetryOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'random' | 'compression' | 'logger' | 'budgets'>;
  readonly config: () => BrokerConfig;
  /** Returns the same object until a subscription changes. */
  readonly stored: () => StoredSubscriptions;
  readonly sink: () => ClientMetricsSink | undefined;
}

export class ClientTelemetry {
  /** Number of pushes, by the error of their response. */
  readonly pushes: Map<ErrorName, number> = new Map();
  droppedPoints = 0;
  readonly #options: ClientTelemetryOptions;
  readonly #instances: InstanceTable;
  #subscriptions: SubscriptionSet | undefined;
  #largePushes = 0;

  constructor(options: ClientTelemetryOptions) {
    this.#options = options;
    this.#instances = new InstanceTable(options.ports.budgets.table.caches.telemetry);
  }

  get instanceCount(): number {
    return this.#instances.size(this.#options.ports.clock.monotonic());
  }

  reports(): InstanceReport[] {
    return this.#instances.reports(this.#options.ports.clock.monotonic());
  }

  subscribe(givenId: Uuid, sender: TelemetrySender): GetTelemetrySubscriptionsResponse {
    const { ports, config } = this.#options;
    const clientInstanceId = givenId === zeroUuid ? ports.random.uuid() : givenId;
    const instance = this.#instanceOf(clientInstanceId, sender);
    const error = instance.ask(ports.clock.monotonic());
    if (error !== undefined) return getTelemetrySubscriptionsResponse({ errorCode: errorCode[error] });
    const { subscriptionId, prefixes, intervalMs, isBuiltIn } = instance.requested;
    return getTelemetrySubscriptionsResponse({
      clientInstanceId,
      subscriptionId,
      // The built-in metrics are small. Compression would make a Java client load a native library, which it may not have.
      acceptedCompressionTypes: isBuiltIn ? [] : offeredCodecs,
      pushIntervalMs: intervalMs,
      telemetryMaxBytes: config().telemetryMaxBytes,
      // Totals stay right if a push is lost or replaced, and if the client moves to another broker.
      deltaTemporality: false,
      requestedMetrics: [...prefixes],
    });
  }

  /** Returns the error of the response. It does not use the bytes of the request after it has returned. */
  push(request: PushTelemetryRequest, sender: TelemetrySender): ErrorName | Promise<ErrorName> {
    const result = this.#push(request, sender);
    return typeof result === 'string' ? this.#counted(result) : result.then((error) => this.#counted(error));
  }

  #counted(error: ErrorName): ErrorName {
    this.pushes.set(error, (this.pushes.get(error) ?? 0) + 1);
    return error;
  }

  #push(request: PushTelemetryRequest, sender: TelemetrySender): ErrorName | Promise<ErrorName> {
    const { clientInstanceId, compressionType, metrics: payload, terminating } = request;
    // Kafka reserves these two ids.
    if (clientInstanceId === zeroUuid || clientInstanceId === metadataTopicId) return 'INVALID_REQUEST';
    const instance = this.#instanceOf(clientInstanceId, sender);
    const error = instance.push(request, this.#options.ports.clock.monotonic());
    if (error !== undefined) return error;
    if (payload.length > this.#options.config().telemetryMaxBytes) return 'TELEMETRY_TOO_LARGE';
    if (payload.length === 0) return 'NONE';
    if (compressionType === compressionCodec.none && payload.length <= smallPayloadBytes)
      return this.#takeSmall(instance, payload, terminating);
    if (this.#largePushes >= largePushesMax) return 'THROTTLING_QUOTA_EXCEEDED';
    return this.#takeLarge(instance, request);
  }

  #takeSmall(instance: TelemetryInstance, payload: Uint8Array, isFinal: boolean): ErrorName {
    try {
      const decoding = this.#decode(instance, payload);
      let step = decoding.next();
      while (!step.done) step = decoding.next();
      return this.#keep(instance, step.value, isFinal);
    } catch (error) {
      return errorOf(error);
    }
  }

  async #takeLarge(instance: TelemetryInstance, request: PushTelemetryRequest): Promise<ErrorName> {
    const { ports, config } = this.#options;
    const codec = request.compressionType as CompressionCodec;
    this.#largePushes++;
    try {
      const payload =
        codec === compressionCodec.none
          ? request.metrics
          : await ports.compression.decompress(codec, request.metrics, config().telemetryMaxBytes);
      const decoding = this.#decode(instance, payload);
      for (;;) {
        const step = decoding.next();
        if (step.done) return this.#keep(instance, step.value, request.terminating);
        await ports.timers.budget.nextSlice();
      }
    } catch (error) {
      return errorOf(error);
    } finally {
      this.#largePushes--;
    }
  }

  /** Without a sink, only the metrics of the summary are decoded. */
  #decode({ requested }: TelemetryInstance, payload: Uint8Array): Generator<void, DecodedPush> {
    const isExported = this.#options.sink() !== undefined;
    return decodePush(
      payload,
      (name) => (isExported || summarizedMetrics.has(name)) && isRequested(requested, name),
    );
  }

  #keep(instance: TelemetryInstance, decoded: DecodedPush, isFinal: boolean): 'NONE' {
    const { clock } = this.#options.ports;
    const { identity, requested } = instance;
    const { metrics, pointCount, bytes } = decoded;
    instance.report = {
      identity,
      receivedAt: clock.monotonic(),
      intervalMs: requested.intervalMs,
      isFinal,
      values: summaryOf(metrics),
    };
    const sink = this.#options.sink();
    if (sink === undefined || pointCount === 0) return 'NONE';
    const isTaken = sink.offer({
      key: instanceKey(identity),
      // The names are those of KIP-714.
      labels: {
        principal: identity.principal,
        client_source_address: identity.address,
        client_id: identity.clientId,
        client_instance_id: identity.instanceId,
        client_software_name: identity.softwareName,
        client_software_version: identity.softwareVersion,
      },
      receivedAtMs: clock.wall(),
      firstSeenAtMs: instance.firstSeenAt,
      metrics,
      pointCount,
      bytes,
    });
    this.droppedPoints += decoded.droppedPoints + (isTaken ? 0 : pointCount);
    return 'NONE';
  }

  #instanceOf(instanceId: Uuid, sender: TelemetrySender): TelemetryInstance {
    const { clock } = this.#options.ports;
    return this.#instances.use(
      { ...sender, instanceId },
      this.#currentSubscriptions(),
      clock.monotonic(),
      clock.wall(),
    );
  }

  #currentSubscriptions(): SubscriptionSet {
    const stored = this.#options.stored();
    const config = this.#options.config();
    const isEnabled = config.caudalClientTelemetryBuiltinEnable;
    const intervalMs = config.caudalClientTelemetryBuiltinIntervalMs;
    const last = this.#subscriptions;
    if (
      last?.stored === stored &&
      last.builtIn.isEnabled === isEnabled &&
      last.builtIn.intervalMs === intervalMs
    )
      return last;
    const current = new SubscriptionSet(stored, { isEnabled, intervalMs }, (last?.generation ?? 0) + 1);
    for (const [subscription, reason] of current.unusable)
      if (last?.unusable.get(subscription) !== reason)
        this.#options.ports.logger.warn('a client metrics subscription has no effect', {
          subscription,
          reason,
        });
    this.#subscriptions = current;
    return current;
  }
}

/** A client stops its telemetry after INVALID_RECORD, and tries again after TELEMETRY_TOO_LARGE. */
function errorOf(error: unknown): ErrorName {
  if (error instanceof DecompressionError)
    return error.reason === 'too-large' ? 'TELEMETRY_TOO_LARGE' : 'INVALID_RECORD';
  if (error instanceof DamagedProtobufError) return 'INVALID_RECORD';
  throw error;
}
