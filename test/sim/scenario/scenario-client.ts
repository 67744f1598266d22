/** The requests of a scenario, to its topic and its group. Each goes once to the broker that the scenario names, so no retry hides an error. */
import { isPeerFailure, PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type {
  FetchRequestPartition,
  FetchResponsePartition,
} from '../../../common/protocol/generated/fetch.ts';
import {
  metadataApi,
  metadataRequest,
  type MetadataResponse,
} from '../../../common/protocol/generated/metadata.ts';
import { produceApi, type ProduceResponse } from '../../../common/protocol/generated/produce.ts';
import { latestTimestamp } from '../../../client/offsets.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { offsetOrError, shownValues } from '../../support/wire/responses.ts';
import { RawClient } from '../../support/wire/raw-client.ts';
import { type ServedRecord, servedRecords } from '../world/served-records.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { askBroker, askOn, type SingleRequest } from '../world/sim-request.ts';
import { orders, type ScriptedCluster } from './scripted-cluster.ts';

/** The group of all scenarios. */
export const readers = 'readers';

/** An offset, or the name of an error code, or `no response`. */
type OffsetOrError = number | string;

interface RawWrite {
  readonly acks?: 1 | -1;
  readonly partition?: number;
  readonly key?: string;
  /** With a sequence number, the write is idempotent. */
  readonly sequence?: number;
  /** Default: the clock of the broker. */
  readonly timestamp?: number;
  readonly timeoutMs?: number;
}

type Position = Partial<FetchRequestPartition> & { readonly rackId?: string; readonly timeoutMs?: number };

const patienceMs = 60_000;

function noResponse(error: unknown): 'no response' {
  if (!isPeerFailure(error)) throw error;
  return 'no response';
}

export class ScenarioClient {
  readonly #cluster: ScriptedCluster;
  readonly #ports: PeerPorts;
  readonly #kept = new Map<number, PeerConnection>();

  constructor(cluster: ScriptedCluster) {
    this.#cluster = cluster;
    this.#ports = cluster.newMachine(8).ports;
  }

  ask<Request, Response>(id: number, request: SingleRequest<Request, Response>): Promise<Response> {
    const asked = { timeoutMs: patienceMs, ...request };
    const kept = this.#kept.get(id);
    return kept === undefined
      ? askBroker(this.#ports, this.#cluster.machine(id).address, asked)
      : askOn(kept, asked);
  }

  /** The raw client for a broker. */
  at(id: number, timeoutMs: number = patienceMs): RawClient {
    return new RawClient(
      (api, version, request) => this.ask(id, { api, version, request, timeoutMs }),
      this.#ports.timers,
    );
  }

  /** From now on, all requests to this broker use one connection. */
  async keepConnection(id: number): Promise<PeerConnection> {
    const target = { host: this.#cluster.machine(id).address, port: brokerPort, timeoutMs: patienceMs };
    const connection = await PeerConnection.open(this.#ports, target, 'client');
    this.#kept.set(id, connection);
    return connection;
  }

  produce(id: number, value: string | null, options: RawWrite = {}): Promise<ProduceResponse> {
    const {
      acks = -1,
      partition = 0,
      key = value?.slice(0, 10) ?? '',
      sequence,
      timeoutMs = patienceMs,
    } = options;
    const producer =
      sequence === undefined ? {} : { producerId: 999_999, producerEpoch: 0, baseSequence: sequence };
    const timestamp = options.timestamp ?? this.#cluster.machine(id).clock.wall();
    const records = batchOf([record(value, { key: Buffer.from(key), timestamp })], producer);
    return this.at(id, timeoutMs).request(
      produceApi,
      12,
      produceOf(orders, records, { partition, acks, timeoutMs }),
    );
  }

  /** Like `produce`, but returns only the offset of the record. */
  write(id: number, value: string | null, options?: RawWrite): Promise<OffsetOrError> {
    return this.produce(id, value, options).then(
      ({ responses }) => offsetOrError(responses[0]!.partitionResponses[0]!),
      noResponse,
    );
  }

  fetch(
    id: number,
    { rackId = '', timeoutMs = patienceMs, ...position }: Position = {},
  ): Promise<FetchResponsePartition> {
    return this.at(id, timeoutMs).fetchPartition(orders, { rackId, partitionMaxBytes: 1_000_000, position });
  }

  /** Like `fetch`, but returns only the values, or the name of the error code. */
  async read(id: number, position?: Position): Promise<readonly string[] | string> {
    const { errorCode, records } = await this.fetch(id, position);
    return errorCode === 0 ? shownValues({ records }) : errorName(errorCode);
  }

  /** All records that a replica serves to consumers with read_committed. */
  served(id: number): Promise<ServedRecord[]> {
    return servedRecords(this.#ports, this.#cluster.machine(id).address, this.#cluster.replica(id));
  }

  async latestOffset(id: number): Promise<OffsetOrError> {
    const { errorCode, offset } = await this.at(id).listOffset(orders, latestTimestamp);
    return errorCode === 0 ? offset : errorName(errorCode);
  }

  metadata(id: number): Promise<MetadataResponse | 'no response'> {
    const request = metadataRequest({ topics: null });
    return this.ask(id, { api: metadataApi, version: 12, request }).catch(noResponse);
  }

  /** Returns the name of the error code. */
  createTopic(id: number, name: string, replicationFactor = 1, partitions = 1): Promise<string> {
    const asked = this.at(id).requestTopic(name, { partitions, replicationFactor });
    return asked.then(({ errorCode }) => errorName(errorCode), noResponse);
  }

  async commit(id: number, offset: number): Promise<OffsetOrError> {
    const [error] = await this.at(id).commit({
      groupId: readers,
      topic: orders,
      offsets: [offset],
      version: 8,
    });
    return error === 'NONE' ? offset : error!;
  }

  async committed(id: number): Promise<OffsetOrError> {
    const [offset] = await this.at(id).committed(readers, orders, [0]);
    return typeof offset === 'string' ? offset : Number(offset);
  }
}
