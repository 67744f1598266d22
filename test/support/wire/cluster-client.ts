/**
 * The raw client for a whole cluster, of Caudal or of Apache Kafka from 2.0 on. A request of the table below goes to its leader or
 * coordinator. It is repeated after a retriable error, as clients do, and rejects with ApiError after another one. Other requests go
 * to the controller, once. The version of a request is an upper limit.
 */
import type { Cluster } from '../../../client/cluster.ts';
import type { Connection } from '../../../client/connection.ts';
import { ApiError, PartitionError } from '../../../client/errors.ts';
import { atCoordinator, atTransactionCoordinator } from '../../../client/groups/coordinator.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { addPartitionsToTxnApi } from '../../../common/protocol/generated/add-partitions-to-txn.ts';
import { deleteRecordsApi } from '../../../common/protocol/generated/delete-records.ts';
import { endTxnApi } from '../../../common/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../common/protocol/generated/init-producer-id.ts';
import { listOffsetsApi } from '../../../common/protocol/generated/list-offsets.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { offsetFetchApi } from '../../../common/protocol/generated/offset-fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../common/protocol/generated/txn-offset-commit.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { batchOf } from './batch.ts';
import { RawClient, type Send } from './raw-client.ts';
import { RawProducer } from './raw-producer.ts';

/** The broker in charge of something. `run` repeats its work after a retriable error. */
interface Place {
  readonly name: string;
  run<Result>(cluster: Cluster, work: (at: { connection: Connection }) => Promise<Result>): Promise<Result>;
}

const leader = (topic: string, partition: number): Place => ({
  name: `${topic}-${partition}`,
  run: (cluster, work) =>
    cluster.retry(async () => {
      const leaderId = (await cluster.route(topic)).partitions[partition]?.leaderId ?? -1;
      if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition);
      return work({ connection: await cluster.node(leaderId) });
    }),
});

const group = (groupId: string): Place => ({
  name: `group ${groupId}`,
  run: (cluster, work) => atCoordinator(cluster, groupId, work),
});

const transaction = (id: string): Place => ({
  name: id,
  run: (cluster, work) => atTransactionCoordinator(cluster, id, work),
});

interface Route<Request, Response> {
  readonly api: Api<Request, Response>;
  /** Undefined if each broker can answer. */
  placeOf(request: Request): Place | undefined;
  errorOf(response: Response): number;
}

const route = <Request, Response>(
  api: Api<Request, Response>,
  placeOf: (request: Request) => Place | undefined,
  errorOf: (response: Response) => number,
): Route<unknown, unknown> => ({ api, placeOf, errorOf }) as Route<unknown, unknown>;

/** The first error of the partitions of a response with one topic. */
const partitionError = ({ topics }: { topics: { partitions: { errorCode: number }[] }[] }): number =>
  topics[0]?.partitions.find((one) => one.errorCode !== 0)?.errorCode ?? 0;

const firstLeader = ({
  topics,
}: {
  topics: { name: string; partitions: { partitionIndex: number }[] }[];
}): Place => leader(topics[0]!.name, topics[0]!.partitions[0]!.partitionIndex);

const routes: readonly Route<unknown, unknown>[] = [
  route(
    produceApi,
    ({ topicData }) => leader(topicData[0]!.name, topicData[0]!.partitionData[0]!.index),
    ({ responses }) => responses[0]!.partitionResponses[0]!.errorCode,
  ),
  route(listOffsetsApi, firstLeader, partitionError),
  route(deleteRecordsApi, firstLeader, partitionError),
  route(offsetCommitApi, ({ groupId }) => group(groupId), partitionError),
  route(txnOffsetCommitApi, ({ groupId }) => group(groupId), partitionError),
  route(
    offsetFetchApi,
    ({ groups }) => group(groups[0]!.groupId),
    ({ groups }) => groups[0]!.errorCode || partitionError(groups[0]!),
  ),
  route(
    initProducerIdApi,
    ({ transactionalId }) => (transactionalId === null ? undefined : transaction(transactionalId)),
    (response) => response.errorCode,
  ),
  route(
    addPartitionsToTxnApi,
    (request) => transaction(request.v3AndBelowTransactionalId),
    (response) => response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode,
  ),
  route(
    endTxnApi,
    ({ transactionalId }) => transaction(transactionalId),
    (response) => response.errorCode,
  ),
];

const sendThrough =
  (cluster: Cluster): Send =>
  (api, versionMax, request) => {
    const found = routes.find((one) => one.api.key === api.key);
    const place = found?.placeOf(request);
    if (found === undefined || place === undefined) return cluster.askAdmin(api, request, { versionMax });
    return place.run(cluster, async ({ connection }) => {
      const response = await connection.request(api, request, { versionMax });
      const code = found.errorOf(response);
      if (code !== errorCode.NONE) throw new ApiError(code, place.name);
      return response;
    });
  };

export class ClusterClient extends RawClient {
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    super(sendThrough(cluster), cluster.ports.timers);
    this.cluster = cluster;
  }

  /** Asks each leader once for all its partitions. */
  override async untilServed(topic: string, count: number): Promise<void> {
    const partitions = Array.from({ length: count }, (_, partition) => partition);
    await listOffsets(this.cluster, { topic, partitions, timestamp: latestTimestamp });
  }

  /** Writes records to partition 0 in a new transaction. The returned function ends it, and resolves when the log has the marker. */
  async begin(
    transactionalId: string,
    topic: string,
    records: readonly KafkaRecord[],
  ): Promise<(outcome: 'commit' | 'abort') => Promise<void>> {
    const producer = new RawProducer(this, transactionalId);
    const { producerId, producerEpoch } = await producer.init({ timeoutMs: 600_000 });
    const identity = { producerId, producerEpoch };
    await producer.add(identity, { [topic]: [0] });
    const batch = batchOf(records, { ...identity, baseSequence: 0, attributes: attribute.transactional });
    await this.produce(topic, batch, { transactionalId });
    return async (outcome) => {
      const endBefore = await this.highWatermark(topic);
      await producer.end(identity, outcome === 'commit', 3);
      await this.repeat(
        () => this.highWatermark(topic),
        (end) => end === endBefore,
      );
    };
  }
}
