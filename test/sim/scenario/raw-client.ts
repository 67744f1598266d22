/** Sends each request once, to the broker that the scenario names. So no retry hides an error. */
import { isPeerFailure, PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import {
  fetchApi,
  fetchRequest,
  type FetchRequestPartition,
  fetchRequestPartition,
  fetchRequestTopic,
  type FetchResponsePartition,
} from '../../../common/protocol/generated/fetch.ts';
import { listOffsetsApi, listOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import {
  metadataApi,
  metadataRequest,
  type MetadataResponse,
} from '../../../common/protocol/generated/metadata.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../common/protocol/generated/offset-commit.ts';
import {
  produceApi,
  produceRequest,
  produceRequestTopicData,
  type ProduceResponse,
} from '../../../common/protocol/generated/produce.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { latestTimestamp } from '../../../client/offsets.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { type ServedRecord, servedRecords } from '../world/served-records.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { askBroker, askOn, type SingleRequest } from '../world/sim-request.ts';
import { SimTransactions, valuesIn } from '../world/sim-transactions.ts';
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
const offsetOr = (code: number, offset: number): OffsetOrError => (code === 0 ? offset : errorName(code));

function noResponse(error: unknown): 'no response' {
  if (!isPeerFailure(error)) throw error;
  return 'no response';
}

export class RawClient {
  readonly transactions: SimTransactions;
  readonly #cluster: ScriptedCluster;
  readonly #ports: PeerPorts;
  readonly #kept = new Map<number, PeerConnection>();

  constructor(cluster: ScriptedCluster) {
    this.#cluster = cluster;
    this.#ports = cluster.newMachine(8).ports;
    this.transactions = new SimTransactions(this.#ports);
  }

  ask<Request, Response>(id: number, request: SingleRequest<Request, Response>): Promise<Response> {
    const asked = { timeoutMs: patienceMs, ...request };
    const kept = this.#kept.get(id);
    return kept === undefined
      ? askBroker(this.#ports, this.#cluster.machine(id).address, asked)
      : askOn(kept, asked);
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
    const topicData = [
      produceRequestTopicData({ name: orders, partitionData: [{ index: partition, records }] }),
    ];
    const request = produceRequest({ transactionalId: null, acks, timeoutMs, topicData });
    return this.ask(id, { api: produceApi, version: 12, request, timeoutMs });
  }

  /** Like `produce`, but returns only the offset of the record. */
  write(id: number, value: string | null, options?: RawWrite): Promise<OffsetOrError> {
    return this.produce(id, value, options).then(({ responses }) => {
      const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
      return offsetOr(errorCode, baseOffset);
    }, noResponse);
  }

  async fetch(
    id: number,
    { rackId = '', timeoutMs = patienceMs, ...position }: Position = {},
  ): Promise<FetchResponsePartition> {
    const partitions = [fetchRequestPartition({ partitionMaxBytes: 1_000_000, ...position })];
    const topics = [fetchRequestTopic({ topic: orders, partitions })];
    const request = fetchRequest({ rackId, maxWaitMs: 500, minBytes: 1, topics });
    return (await this.ask(id, { api: fetchApi, version: 12, request, timeoutMs })).responses[0]!
      .partitions[0]!;
  }

  /** Like `fetch`, but returns only the values, or the name of the error code. */
  async read(id: number, position?: Position): Promise<readonly string[] | string> {
    const { errorCode, records } = await this.fetch(id, position);
    return errorCode === 0 ? valuesIn(wholeRecordBytes(records)) : errorName(errorCode);
  }

  /** All records that a replica serves to consumers with read_committed. */
  served(id: number): Promise<ServedRecord[]> {
    return servedRecords(this.#ports, this.#cluster.machine(id).address, this.#cluster.replica(id));
  }

  async latestOffset(id: number): Promise<OffsetOrError> {
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: latestTimestamp }];
    const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: orders, partitions }] });
    const { topics } = await this.ask(id, { api: listOffsetsApi, version: 7, request });
    const { errorCode, offset } = topics[0]!.partitions[0]!;
    return offsetOr(errorCode, offset);
  }

  metadata(id: number): Promise<MetadataResponse | 'no response'> {
    const request = metadataRequest({ topics: null });
    return this.ask(id, { api: metadataApi, version: 12, request }).catch(noResponse);
  }

  /** Returns the name of the error code. */
  createTopic(id: number, name: string, replicationFactor = 1, numPartitions = 1): Promise<string> {
    const topics = [createTopicsRequestTopic({ name, numPartitions, replicationFactor })];
    const asked = this.ask(id, {
      api: createTopicsApi,
      version: 7,
      request: createTopicsRequest({ topics }),
    });
    return asked.then((response) => errorName(response.topics[0]!.errorCode), noResponse);
  }

  async commit(id: number, committedOffset: number): Promise<OffsetOrError> {
    const partitions = [offsetCommitRequestPartition({ committedOffset })];
    const topics = [offsetCommitRequestTopic({ name: orders, partitions })];
    const request = offsetCommitRequest({ groupId: readers, topics });
    const response = await this.ask(id, { api: offsetCommitApi, version: 8, request });
    return offsetOr(response.topics[0]!.partitions[0]!.errorCode, committedOffset);
  }

  committed(id: number): Promise<OffsetOrError> {
    const { address } = this.#cluster.machine(id);
    return this.transactions.committedOffset(address, { groupId: readers, topic: orders });
  }
}
