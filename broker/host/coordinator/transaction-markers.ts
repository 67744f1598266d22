// Writes the markers that a transaction coordinator sends (WriteTxnMarkers). If the coordinator is on this broker, it calls this class
// directly. All markers of a request are appended in one turn, so one write makes them durable.

import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersRequestMarker,
  type WriteTxnMarkersResponse,
  type WriteTxnMarkersResponseMarker,
  writeTxnMarkersResponse,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import { encodeMarker, type TransactionMarker } from '../../../common/protocol/transaction-marker.ts';
import { PartitionLeader } from '../replication/partition-leader.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import { committed, endTransaction, laneMarkers } from '../replication/append/transaction-end.ts';
import type { CoordinatorHost } from './coordinator-host.ts';
import { offsetsTopicName } from './internal-topics.ts';

export interface TransactionMarkersOptions {
  readonly replicas: ReplicaManager;
  readonly groups: Pick<CoordinatorHost, 'endTransaction'>;
  readonly crc32c: Crc32c;
  readonly clock: Pick<Clock, 'wall'>;
}

export class TransactionMarkers {
  readonly #options: TransactionMarkersOptions;

  constructor(options: TransactionMarkersOptions) {
    this.#options = options;
  }

  /** Resolves when each marker is committed or rejected. */
  async write({ markers }: WriteTxnMarkersRequest): Promise<WriteTxnMarkersResponse> {
    return writeTxnMarkersResponse({ markers: await Promise.all(markers.map((one) => this.#writeOne(one))) });
  }

  async #writeOne(request: WriteTxnMarkersRequestMarker): Promise<WriteTxnMarkersResponseMarker> {
    const { producerId, producerEpoch, coordinatorEpoch, transactionResult, transactionVersion } = request;
    const kind = transactionResult ? 'commit' : 'abort';
    const marker = { kind, producerId, producerEpoch, coordinatorEpoch } as const;
    const topics = request.topics.map(async ({ name, partitionIndexes }) => {
      const partitions = partitionIndexes.map(async (partitionIndex) => ({
        partitionIndex,
        errorCode: await this.#end(name, partitionIndex, marker, transactionVersion),
      }));
      return { name, partitions: await Promise.all(partitions) };
    });
    return { producerId, topics: await Promise.all(topics) };
  }

  async #end(
    topic: string,
    index: number,
    marker: TransactionMarker,
    transactionVersion: number,
  ): Promise<ErrorCode> {
    const { replicas, groups, clock, crc32c } = this.#options;
    const partition = replicas.leaderOf(replicas.topicByName(topic), index);
    if (!(partition instanceof PartitionLeader)) return partition.errorCode;
    return topic === offsetsTopicName
      ? groups.endTransaction(partition, marker, transactionVersion)
      : endTransaction(partition, marker, transactionVersion, () => {
          for (const inLane of laneMarkers(partition, marker, transactionVersion))
            replicas.append(partition, encodeMarker(inLane, clock.wall(), crc32c), undefined);
          const batch = encodeMarker(marker, clock.wall(), crc32c);
          return committed(partition, replicas.append(partition, batch, undefined).nextOffset);
        });
  }
}
