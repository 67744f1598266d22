/** Reads old records from any replica, by offset and by time. Each response is compared with the batches that were on the disks. */
import assert from 'node:assert/strict';
import { AbortedFilter } from '../../../client/aborted.ts';
import type { FetchedBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import { listOffsetsApi, listOffsetsRequest } from '../../../common/protocol/generated/list-offsets.ts';
import { batchLeaderEpoch, isTransactionalBatch } from '../../../common/protocol/record-batch.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import type { SimServer } from '../brokers/sim-server.ts';
import { orders } from '../cluster/faulty-cluster.ts';
import { type ObjectInvariants, replicaOn } from './object-invariants.ts';
import type { WrittenBatches } from './written-batches.ts';

export interface OldRead {
  readonly server: SimServer;
  readonly partition: number;
  readonly offset: number;
  readonly isCommitted?: boolean;
  readonly maxBytes?: number;
}

export const newestTime = -3;

export class OldRecordsReader {
  /** Number of batches and offsets that came from the bucket. */
  remoteResults = 0;
  readonly #cluster: Cluster;
  readonly #invariants: ObjectInvariants;
  readonly #transactional: { written: WrittenBatches; batch: FetchedBatch; isShown: boolean }[] = [];

  constructor(cluster: Cluster, invariants: ObjectInvariants) {
    this.#cluster = cluster;
    this.#invariants = invariants;
  }

  /** Returns the next offset, or the name of the error code. Rejects with KafkaClientError. */
  async fetch({
    server,
    partition,
    offset,
    isCommitted = false,
    maxBytes = 100_000,
  }: OldRead): Promise<number | string> {
    const replica = replicaOn(server, partition);
    if (replica === undefined) return 'NOT_LEADER_OR_FOLLOWER';
    const { log } = replica.stored;
    const { written } = this.#invariants.partitions[partition]!;
    const [{ truncations }, wasRemote] = [log, log.isRemote(offset)];
    const partitions = [
      fetchRequestPartition({ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }),
    ];
    const topics = [fetchRequestTopic({ topic: orders.topic, partitions })];
    const request = fetchRequest({
      isolationLevel: isCommitted ? 1 : 0,
      maxWaitMs: 1_000,
      minBytes: 1,
      topics,
    });
    const connection = await this.#cluster.node(server.serving!.storage.identity.nodeId);
    const answer = (await connection.request(fetchApi, request, { versionMax: 12 })).responses[0]!
      .partitions[0]!;
    const place = `offset ${offset} of ${log.name}`;
    const isSameLog = replicaOn(server, partition) === replica && log.truncations === truncations;
    if (errorName(answer.errorCode) === 'OFFSET_OUT_OF_RANGE')
      assert.ok(!isSameLog || !wasRemote || offset < log.logStartOffset, `${place} is out of range`);
    if (answer.errorCode !== 0) return errorName(answer.errorCode);
    const filter = new AbortedFilter(answer.abortedTransactions ?? []);
    let next = offset;
    const bytes = wholeRecordBytes(answer.records);
    for (let at = 0; at < bytes.length; ) {
      const expected =
        isSameLog && next >= log.logStartOffset
          ? written.in(log, next)
          : written.at(batchLeaderEpoch(bytes, at), next);
      const isSame =
        expected !== undefined &&
        Buffer.compare(bytes.subarray(at, (at += expected.bytes.length)), expected.bytes) === 0;
      assert.ok(isSame, `a reader gets other bytes for offset ${next} of ${log.name} than were written`);
      const isShown = filter.accepts(expected);
      if (isCommitted && !expected.isControl && isTransactionalBatch(expected.bytes, 0))
        this.#transactional.push({ written, batch: expected, isShown });
      if (wasRemote) this.remoteResults++;
      next = expected.lastOffset + 1;
    }
    return next;
  }

  /** Asks the leader for the first record at or after a time. Returns false after an error. Rejects with KafkaClientError. */
  async lookUp(partition: number, timestamp: number): Promise<boolean> {
    const server = this.#invariants.leaderOf(partition);
    if (server === undefined) return false;
    const { leader, highWatermark: end, stored } = replicaOn(server, partition)!;
    const { log } = stored;
    const start = log.logStartOffset;
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leader!.leaderEpoch, timestamp }];
    const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: orders.topic, partitions }] });
    const connection = await this.#cluster.node(server.serving!.storage.identity.nodeId);
    const { errorCode, offset } = (await connection.request(listOffsetsApi, request)).topics[0]!
      .partitions[0]!;
    if (errorCode !== 0 || leader!.hasEnded || log.logStartOffset !== start) return false;
    const { written } = this.#invariants.partitions[partition]!;
    const times = Array.from(
      { length: Math.max(end, offset + 1) - start },
      (_, at) => written.in(log, start + at).records.find((one) => one.offset === start + at)!.timestamp,
    );
    const wanted = timestamp === newestTime ? Math.max(...times) : timestamp;
    const at = times.findIndex((time) => time >= wanted);
    assert.equal(
      offset,
      at < 0 ? -1 : start + at,
      `a lookup of time ${timestamp} in ${log.name} finds offset ${offset}, not ${start + at}`,
    );
    if (offset >= 0 && log.isRemote(offset)) this.remoteResults++;
    return true;
  }

  /** Call it when all transactions have ended. An unclean election may lose a marker. */
  checkTransactions(): void {
    for (const { written, batch, isShown } of this.#transactional)
      if (!written.isUnclean)
        assert.equal(
          isShown ? 'commit' : 'abort',
          written.outcomeOf(batch),
          `read_committed ${isShown ? 'shows' : 'hides'} offset ${batch.lastOffset} of ${written.name}`,
        );
  }
}
