/** Sends the requests of transactional producers, transaction coordinators and read_committed consumers to simulated brokers. */
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  offsetFetchRequestTopic,
} from '../../../common/protocol/generated/offset-fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../common/protocol/generated/txn-offset-commit.ts';
import { writeTxnMarkersApi } from '../../../common/protocol/generated/write-txn-markers.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { batchPayload, decodeRecords } from '../../../common/protocol/record.ts';
import { AbortedFilter } from '../../../client/aborted.ts';
import { splitBatches } from '../../../client/batch-decoder.ts';
import {
  type Marker,
  markerRequest,
  offsetRequest,
  recordRequest,
  type TransactionalOffset,
  type WireIdentity,
} from '../../support/wire/transaction-requests.ts';
import type { PeerPorts } from '../../../common/peer/peer-connection.ts';
import { askBroker } from './sim-request.ts';

export interface ReadCommitted {
  readonly values: string[];
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

export const transactionalId = 'payments';

/** Version of Produce in which the coordinator adds partitions by itself, and topics have names. */
const produceVersion = 12;
const fetchVersion = 12;
const txnOffsetCommitVersion = 5;
const offsetFetchVersion = 8;

/** The values of batches as text, without markers. */
export function valuesIn(batches: Uint8Array, filter: AbortedFilter = new AbortedFilter([])): string[] {
  const shown = splitBatches(batches, 'a simulated log', crc32c).filter((one) => filter.accepts(one));
  return shown.flatMap(({ header, bytes }) =>
    Array.from(decodeRecords(header, batchPayload(bytes, 0, bytes.length)), ({ value }) =>
      Buffer.from(value!).toString(),
    ),
  );
}

export class SimTransactions {
  readonly #ports: PeerPorts;

  constructor(ports: PeerPorts) {
    this.#ports = ports;
  }

  /** Produces one record in a transaction to partition 0. Returns the name of the error code. */
  async produce(
    address: string,
    topic: string,
    { value, baseSequence, ...producer }: WireIdentity & { value: string; baseSequence: number },
    version: number = produceVersion,
  ): Promise<string> {
    const request = recordRequest(transactionalId, producer, { topic, value, baseSequence });
    const { responses } = await askBroker(this.#ports, address, { api: produceApi, version, request });
    return errorName(responses[0]!.partitionResponses[0]!.errorCode);
  }

  /** Sends a marker to a partition, as the coordinator does. Returns the name of the error code. */
  async end(
    address: string,
    to: { readonly topic: string; readonly partition?: number },
    marker: Marker,
  ): Promise<string> {
    const request = markerRequest(to, marker);
    const answer = await askBroker(this.#ports, address, { api: writeTxnMarkersApi, version: 2, request });
    return errorName(answer.markers[0]!.topics[0]!.partitions[0]!.errorCode);
  }

  /** Reads partition 0 with read_committed, from the leader or a follower. */
  async read(address: string, topic: string): Promise<ReadCommitted> {
    const partition = fetchRequestPartition({ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 });
    const request = fetchRequest({
      isolationLevel: 1,
      maxWaitMs: 0,
      maxBytes: 1_000_000,
      topics: [fetchRequestTopic({ topic, partitions: [partition] })],
    });
    const answer = await askBroker(this.#ports, address, { api: fetchApi, version: fetchVersion, request });
    const { records, abortedTransactions, highWatermark, lastStableOffset } =
      answer.responses[0]!.partitions[0]!;
    const values = valuesIn(wholeRecordBytes(records), new AbortedFilter(abortedTransactions ?? []));
    return { values, highWatermark, lastStableOffset };
  }

  /** Commits an offset for partition 0 in a transaction. Returns the name of the error code. */
  async commitOffset(address: string, offset: TransactionalOffset, producer: WireIdentity): Promise<string> {
    const request = offsetRequest(transactionalId, producer, offset);
    const asked = { api: txnOffsetCommitApi, version: txnOffsetCommitVersion, request };
    const answer = await askBroker(this.#ports, address, asked);
    return errorName(answer.topics[0]!.partitions[0]!.errorCode);
  }

  /** Returns the committed offset of partition 0, or the name of the error code. */
  async committedOffset(
    address: string,
    { groupId, topic }: { readonly groupId: string; readonly topic: string },
    requireStable = true,
  ): Promise<number | string> {
    const topics = [offsetFetchRequestTopic({ name: topic, partitionIndexes: [0] })];
    const request = offsetFetchRequest({
      requireStable,
      groups: [offsetFetchRequestGroup({ groupId, topics })],
    });
    const asked = { api: offsetFetchApi, version: offsetFetchVersion, request };
    const { groups } = await askBroker(this.#ports, address, asked);
    const { errorCode, topics: answered } = groups[0]!;
    const partition = answered[0]?.partitions[0];
    const code = errorCode || (partition?.errorCode ?? 0);
    return code === 0 ? Number(partition!.committedOffset) : errorName(code);
  }
}
