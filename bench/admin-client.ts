/**
 * Admin requests that an experiment sends before and after its load, over one connection:
 * - create and delete a topic,
 * - wait until all its partitions have a leader that answers,
 * - produce one record.
 *
 * Requests name topics by their name, so versions that need topic IDs are not used. A method throws when a response has an error
 * code, except the methods that poll until the error has passed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32c } from '../common/base/hash/crc32c.ts';
import { systemClientPorts } from '../common/os/client-ports.ts';
import { errorName } from '../common/protocol/error-codes.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../common/protocol/generated/alter-partition-reassignments.ts';
import {
  createTopicsApi,
  type CreateTopicsRequestAssignment,
  createTopicsRequestAssignment,
  createTopicsRequestTopic,
} from '../common/protocol/generated/create-topics.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../common/protocol/generated/delete-topics.ts';
import { findCoordinatorApi, findCoordinatorRequest } from '../common/protocol/generated/find-coordinator.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequestResource,
} from '../common/protocol/generated/incremental-alter-configs.ts';
import { listOffsetsApi, listOffsetsRequestPartition } from '../common/protocol/generated/list-offsets.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestTopic2,
} from '../common/protocol/generated/offset-fetch.ts';
import { produceApi, produceRequest, produceRequestTopicData } from '../common/protocol/generated/produce.ts';
import { crcStart, setBatchCrc } from '../common/protocol/record-batch.ts';
import { encodeBatch } from '../common/protocol/record.ts';
import { Connection } from '../client/connection.ts';

const answerLimitMs = 120_000;
const connectLimitMs = 5_000;
const servedLimitMs = 120_000;
const pollMs = 10;
const latestTimestamp = -1;
/** Resource type TOPIC of the config APIs. */
const topicResource = 2;

export interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  readonly config: Readonly<Record<string, string>>;
  /** IDs of the brokers that get a replica of each partition. The first one leads them all. Absent: one replica. */
  readonly replicas?: readonly number[];
}

export class AdminClient {
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  static async connect(port: number): Promise<AdminClient> {
    const limits = { connectTimeoutMs: connectLimitMs, requestTimeoutMs: answerLimitMs };
    const endpoint = { host: '127.0.0.1', port };
    const options = { clientId: 'bench', ...limits };
    return new AdminClient(await Connection.open(systemClientPorts(), endpoint, options));
  }

  close(): void {
    this.#connection.close();
  }

  async createTopic({ name, partitions, config, replicas }: NewTopic): Promise<void> {
    const configs = Object.entries(config).map(([key, value]) => ({ name: key, value }));
    const layout =
      replicas === undefined
        ? { numPartitions: partitions, replicationFactor: 1 }
        : { numPartitions: -1, replicationFactor: -1, assignments: assignAll(partitions, replicas) };
    const topic = createTopicsRequestTopic({ name, configs, ...layout });
    const request = { topics: [topic], timeoutMs: 60_000, validateOnly: false };
    const { topics } = await this.#connection.request(createTopicsApi, request);
    check(`create ${name}`, topics[0]?.errorCode, topics[0]?.errorMessage);
  }

  async setTopicConfig(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    const configs = Object.entries(config).map(([key, value]) => ({ name: key, configOperation: 0, value }));
    const resource = incrementalAlterConfigsRequestResource({
      resourceType: topicResource,
      resourceName: name,
      configs,
    });
    const request = { resources: [resource], validateOnly: false };
    const { responses } = await this.#connection.request(incrementalAlterConfigsApi, request);
    check(`configure ${name}`, responses[0]?.errorCode, responses[0]?.errorMessage);
  }

  /** Begins to move all partitions of a topic to these brokers. */
  async reassign(name: string, count: number, replicas: readonly number[]): Promise<void> {
    const partitions = Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      replicas: [...replicas],
    }));
    const request = alterPartitionReassignmentsRequest({ topics: [{ name, partitions }] });
    const { responses } = await this.#connection.request(alterPartitionReassignmentsApi, request);
    const first = responses[0]?.partitions[0];
    check(`reassign ${name}`, first?.errorCode, first?.errorMessage);
  }

  async deleteTopic(name: string): Promise<void> {
    const request = deleteTopicsRequest({ topicNames: [name], timeoutMs: 60_000 });
    const { responses } = await this.#connection.request(deleteTopicsApi, request, { versionMax: 5 });
    check(`delete ${name}`, responses[0]?.errorCode, responses[0]?.errorMessage);
  }

  /** Sum of the end offsets of all partitions. Undefined while any partition returns an error. */
  async endOffsets(topic: string, partitions: number): Promise<number | undefined> {
    const wanted = Array.from({ length: partitions }, (_, partitionIndex) =>
      listOffsetsRequestPartition({ partitionIndex, currentLeaderEpoch: -1, timestamp: latestTimestamp }),
    );
    const request = {
      replicaId: -1,
      isolationLevel: 0,
      timeoutMs: 0,
      topics: [{ name: topic, partitions: wanted }],
    };
    const { topics } = await this.#connection.request(listOffsetsApi, request);
    const answers = topics[0]?.partitions ?? [];
    if (answers.length !== partitions || answers.some((answer) => answer.errorCode !== 0)) {
      return undefined;
    }
    return answers.reduce((sum, answer) => sum + answer.offset, 0);
  }

  async untilServed(topic: string, partitions: number): Promise<void> {
    const deadline = performance.now() + servedLimitMs;
    while ((await this.endOffsets(topic, partitions)) === undefined) {
      if (performance.now() > deadline) {
        throw new Error(`${topic} has partitions without a leader after ${servedLimitMs / 1000} s`);
      }
      await sleep(pollMs);
    }
  }

  /** Creates `__consumer_offsets` if it does not exist, and waits until the coordinator of `groupId` answers. */
  async untilCoordinated(groupId: string): Promise<void> {
    const deadline = performance.now() + servedLimitMs;
    const request = findCoordinatorRequest({ key: groupId, keyType: 0 });
    for (;;) {
      const found = await this.#connection.request(findCoordinatorApi, request, { versionMax: 3 });
      if (found.errorCode === 0 && (await this.committedOffset(groupId, 'none', 0)) !== undefined) {
        return;
      }
      if (performance.now() > deadline) {
        throw new Error(`${groupId} has no coordinator after ${servedLimitMs / 1000} s`);
      }
      await sleep(pollMs);
    }
  }

  /** Returns -1 without a committed offset, and undefined while the coordinator returns an error. */
  async committedOffset(groupId: string, topic: string, partition: number): Promise<number | undefined> {
    const topics = [offsetFetchRequestTopic2({ name: topic, partitionIndexes: [partition] })];
    const request = offsetFetchRequest({ groupId, topics });
    const answer = await this.#connection.request(offsetFetchApi, request, { versionMax: 7 });
    const found = answer.topics[0]?.partitions[0];
    return answer.errorCode !== 0 || found?.errorCode !== 0 ? undefined : Number(found.committedOffset);
  }

  /**
   * Waits until all followers copy the partitions of a new topic. Those of Apache Kafka often begin a second late: their first fetch
   * fails, since the leader does not know the topic yet.
   */
  async untilReplicated(topic: string, partitions: number): Promise<void> {
    check(`write to ${topic}`, await this.produceOne(topic, partitions), undefined);
  }

  /** Produces one record to each partition with acks=all; returns the first error code. */
  produceOne(topic: string, partitions = 1): Promise<number> {
    const key = null;
    const value = new TextEncoder().encode('one');
    const batch = encodeBatch([{ offset: 0, timestamp: Date.now(), key, value, headers: [] }]);
    return this.produceBatch(topic, batch, partitions);
  }

  /** Like `produceOne`, with this batch. Sets its checksum. */
  async produceBatch(topic: string, batch: Uint8Array, partitions = 1): Promise<number> {
    setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
    const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records: batch }));
    const topicData = [produceRequestTopicData({ name: topic, partitionData })];
    const request = produceRequest({ acks: -1, timeoutMs: 60_000, topicData });
    const { responses } = await this.#connection.request(produceApi, request, { versionMax: 12 });
    const answers = responses[0]?.partitionResponses ?? [];
    return answers.length === partitions ? (answers.find((one) => one.errorCode !== 0)?.errorCode ?? 0) : -1;
  }
}

const assignAll = (partitions: number, replicas: readonly number[]): CreateTopicsRequestAssignment[] =>
  Array.from({ length: partitions }, (_, partitionIndex) =>
    createTopicsRequestAssignment({ partitionIndex, brokerIds: [...replicas] }),
  );

function check(what: string, code: number | undefined, message: string | null | undefined): void {
  if (code !== 0) {
    throw new Error(`${what}: ${code === undefined ? 'no response' : errorName(code)} ${message ?? ''}`);
  }
}
