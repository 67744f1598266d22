/** A simulated client that sends the requests of telemetry (KIP-714) and Fetch on one connection. Its client id is `billing`. */
import { PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import {
  getTelemetrySubscriptionsApi,
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsResponse,
} from '../../../common/protocol/generated/get-telemetry-subscriptions.ts';
import {
  pushTelemetryApi,
  type PushTelemetryRequest,
  pushTelemetryRequest,
} from '../../../common/protocol/generated/push-telemetry.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { askOn } from '../world/sim-request.ts';
import { fetchOf } from '../../support/wire/requests.ts';

export class PushingClient {
  /** True if ApiVersions has listed the APIs of telemetry. */
  readonly isOffered: boolean;
  readonly #connection: PeerConnection;
  #subscription = getTelemetrySubscriptionsResponse();

  private constructor(connection: PeerConnection, isOffered: boolean) {
    this.#connection = connection;
    this.isOffered = isOffered;
  }

  static async open(
    ports: PeerPorts,
    host: string,
    software = 'apache-kafka-java 4.1.0',
  ): Promise<PushingClient> {
    const connection = await PeerConnection.open(
      ports,
      { host, port: brokerPort, timeoutMs: 5_000 },
      'billing',
    );
    const [clientSoftwareName = '', clientSoftwareVersion = ''] = software.split(' ');
    const request = apiVersionsRequest({ clientSoftwareName, clientSoftwareVersion });
    const { apiKeys } = await askOn(connection, { api: apiVersionsApi, version: 3, request });
    return new PushingClient(
      connection,
      apiKeys.some(({ apiKey }) => apiKey === pushTelemetryApi.key),
    );
  }

  async subscribe(): Promise<GetTelemetrySubscriptionsResponse> {
    const request = { clientInstanceId: this.#subscription.clientInstanceId };
    const response = await askOn(this.#connection, {
      api: getTelemetrySubscriptionsApi,
      version: 0,
      request,
    });
    if (response.errorCode === 0) this.#subscription = response;
    return response;
  }

  /** Waits for records in partition 0. Returns the name of its error. */
  async fetch(topic: string, maxWaitMs: number): Promise<string> {
    const request = fetchOf(topic, { maxWaitMs, partitionMaxBytes: 1_000 });
    const { responses } = await askOn(this.#connection, { api: fetchApi, version: 12, request });
    return errorName(responses[0]!.partitions[0]!.errorCode);
  }

  /** Returns the name of the error. */
  async push(metrics: Uint8Array, fields: Partial<PushTelemetryRequest> = {}): Promise<string> {
    const { clientInstanceId, subscriptionId } = this.#subscription;
    const request = pushTelemetryRequest({ clientInstanceId, subscriptionId, metrics, ...fields });
    return errorName(
      (await askOn(this.#connection, { api: pushTelemetryApi, version: 0, request })).errorCode,
    );
  }
}
