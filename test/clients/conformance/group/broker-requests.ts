/**
 * The requests that a scenario itself sends: it creates topics, writes records, and reads offsets. They find the right broker, and are
 * retried while it is away. A retry changes nothing twice.
 */
import assert from 'node:assert/strict';
import { coordinatorPartition } from '../../../../broker/host/coordinator/coordinator-partition.ts';
import { offsetsTopicName } from '../../../../broker/host/coordinator/internal-topics.ts';
import { nodeCrc32c } from '../../../../common/os/checksum.ts';
import { nodeCompression } from '../../../../common/os/compression.ts';
import type { CompressionName } from '../../../../common/port/compression.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../../common/protocol/generated/metadata.ts';
import {
  createPartitions,
  createTopics,
  deleteTopics,
  type TopicResult,
} from '../../../../client/admin/admin.ts';
import type { NewRecord } from '../../../../client/batch-encoder.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { alterConfigs } from '../../../../client/admin/configs.ts';
import { PartitionError } from '../../../../client/errors.ts';
import { sendFetch } from '../../../../client/fetch-request.ts';
import { describeGroup } from '../../../../client/groups/group-description.ts';
import { committedOffsets } from '../../../../client/groups/group-offsets.ts';
import { latestTimestamp, listOffsets } from '../../../../client/offsets.ts';
import { Producer } from '../../../../client/producer.ts';
import { routeOf } from '../../../../client/route.ts';
import { describeTopics } from '../../../../client/admin/topics.ts';
import { ownClient } from '../../../support/own-client.ts';
import { patienceMs } from '../../../support/patience.ts';

export interface TopicSpec {
  readonly partitions: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** So many that most partitions of __consumer_offsets have one of them. */
const probedGroups = 64;

const numbersBelow = (count: number): number[] => [...Array(count).keys()];

export class BrokerRequests {
  readonly #cluster: Cluster;

  constructor(bootstrap: string) {
    this.#cluster = ownClient(bootstrap, { retryTimeoutMs: patienceMs });
  }

  close(): void {
    this.#cluster.close();
  }

  /** The first group request creates the __consumer_offsets topic. Some clients do not wait for it. */
  async untilGroupsAreServed(): Promise<void> {
    const groups = numbersBelow(probedGroups).map((at) => `group ${at}`);
    await Promise.all(groups.map((groupId) => committedOffsets(this.#cluster, groupId)));
  }

  /** Creates a topic with the default replication factor, and waits until all brokers know it and the leader of each partition responds. */
  async createTopic(name: string, { partitions, configs = {} }: TopicSpec): Promise<void> {
    const topic = { name, partitions, replicationFactor: -1, configs: new Map(Object.entries(configs)) };
    await this.#change(() => createTopics(this.#cluster, [topic]), errorCode.TOPIC_ALREADY_EXISTS);
    await this.#cluster.retry(() => this.#mustKnow(name));
    await this.endOffsets(name, partitions);
  }

  /** Rejects if a broker does not know the topic yet. Some clients fail if they ask such a broker. */
  async #mustKnow(topic: string): Promise<void> {
    const { brokers } = await this.#cluster.metadata([]);
    const request = metadataRequest({ topics: [metadataRequestTopic({ name: topic })] });
    for (const { nodeId } of brokers) {
      const connection = await this.#cluster.node(nodeId);
      routeOf(topic, await connection.request(metadataApi, request));
    }
  }

  deleteTopic(name: string): Promise<void> {
    return this.#change(() => deleteTopics(this.#cluster, [name]), errorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  createPartitions(name: string, count: number): Promise<void> {
    const counts = new Map([[name, count]]);
    return this.#change(() => createPartitions(this.#cluster, counts), errorCode.INVALID_PARTITIONS);
  }

  setGroupConfig(groupId: string, name: string, value: string): Promise<void> {
    const change = { set: new Map([[name, value]]), remove: [] };
    return this.#cluster.retry(() => alterConfigs(this.#cluster, { type: 'group', name: groupId }, change));
  }

  /** `doneCode` is the response if an earlier attempt succeeded, but its response was lost. */
  async #change(send: () => Promise<readonly TopicResult[]>, doneCode: number): Promise<void> {
    let attempts = 0;
    await this.#cluster.retry(async () => {
      const isRetry = attempts++ > 0;
      const error = (await send())[0]?.error;
      if (error !== undefined && !(isRetry && error.code === doneCode)) throw error;
    });
  }

  /**
   * Writes one batch to each partition, with a new idempotent producer. Returns the offset of the first record by partition. Resolves
   * when all in-sync replicas have the records.
   */
  async write(
    topic: string,
    records: ReadonlyMap<number, readonly NewRecord[]>,
    codec: CompressionName = 'none',
  ): Promise<ReadonlyMap<number, number>> {
    const offsets = new Map<number, number>();
    const producer = await Producer.open(this.#cluster, topic, {
      acks: -1,
      codec,
      codecs: { crc32c: nodeCrc32c, compression: nodeCompression },
      deliveryTimeoutMs: patienceMs,
      onDelivered({ partition, baseOffset }) {
        assert.ok(!offsets.has(partition), 'the records of a partition must fit into one batch');
        offsets.set(partition, baseOffset);
      },
    });
    for (const [partition, own] of records) for (const one of own) await producer.send(partition, one);
    await producer.flush();
    return offsets;
  }

  /** The records from `offset` on as each replica has them, beginning with the batch that contains it. Empty without this offset. */
  fetchFromReplicas(topic: string, partition: number, offset: number): Promise<readonly Uint8Array[]> {
    return this.#cluster.retry(async () => {
      const route = await this.#cluster.route(topic);
      const [described] = await describeTopics(this.#cluster, [topic]);
      const replicas = described?.topic?.partitions[partition]?.replicas ?? [];
      const positions = new Map([[partition, offset]]);
      const fetches = replicas.map(async (leaderId) => {
        // A reader that passes order barriers also gets empty batches.
        const target = {
          leaderId,
          route,
          positions,
          maxWaitMs: 0,
          readCommitted: false,
          passesBarrier: true,
        };
        const [answer] = await sendFetch(this.#cluster, target);
        const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
        // A replica that is copying does not have this offset yet.
        if (code === errorCode.OFFSET_OUT_OF_RANGE) return new Uint8Array();
        if (answer === undefined || code !== errorCode.NONE) throw new PartitionError(code, topic, partition);
        return answer.records;
      });
      return Promise.all(fetches);
    });
  }

  /** The high watermark of each partition. */
  endOffsets(topic: string, partitions: number): Promise<ReadonlyMap<number, number>> {
    const query = { topic, partitions: numbersBelow(partitions), timestamp: latestTimestamp };
    return listOffsets(this.#cluster, query);
  }

  /** The leader epoch of the group's partition of __consumer_offsets. It rises when the group gets a new or restarted coordinator. */
  coordinatorEpoch(groupId: string): Promise<number> {
    return this.#cluster.retry(async () => {
      const [described] = await describeTopics(this.#cluster, [offsetsTopicName]);
      const partitions = described?.topic?.partitions ?? [];
      // The first request of a group creates the topic.
      if (partitions.length === 0) return 0;
      return partitions[coordinatorPartition(groupId, partitions.length)]!.leaderEpoch;
    });
  }

  /** The state of a group, for the message of a failure. */
  async describe(groupId: string): Promise<string> {
    try {
      return JSON.stringify(await describeGroup(this.#cluster, groupId));
    } catch (error) {
      return String(error);
    }
  }

  /** The committed offsets of a group for one topic, by partition. */
  async committed(groupId: string, topic: string): Promise<ReadonlyMap<number, number>> {
    const all = await committedOffsets(this.#cluster, groupId);
    return new Map(
      all.filter((one) => one.topic === topic).map((one) => [one.partition, Number(one.offset)]),
    );
  }
}
