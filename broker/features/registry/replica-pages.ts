// Reads the committed records of `_schemas` from the replica of this broker, one page at a time. The leader reads them for the views of
// all brokers. Any other replica reads them only for the view of its own broker, while no leader answers.
//
// A *page* is one response of FetchSchemas. Its `logVersion` is a random id that changes when segments are replaced or removed. A view uses
// it to notice a compaction (`schemas-view.ts`).

import type { Offset, TopicId } from '../../../common/base/brand.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Random } from '../../../common/port/random.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  type FetchSchemasRequest,
  type FetchSchemasResponse,
  fetchSchemasResponse,
} from '../../../common/protocol/generated/fetch-schemas.ts';
import { schemasTopicName } from '../../core/metadata/feature-records/schemas-topic.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { Segment } from '../../log/segment/segment.ts';
import { readBatches } from '../../host/replication/read/committed-batches.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import { reportReadFailure } from '../../host/replication/read/read-failure.ts';
import type { ReadPath } from '../../host/replication/read/read-path.ts';
import type { ReplicaManager } from '../../host/replication/replica-manager.ts';
import type { Replica } from '../../host/replication/replica.ts';
import type { RegistryWaits } from './waits.ts';

export interface ReplicaPagesOptions {
  readonly ports: { readonly logger: Logger; readonly random: Pick<Random, 'uuid'> };
  readonly replicas: Pick<ReplicaManager, 'visibleTopicByName'>;
  readonly readPath: ReadPath;
  readonly waits: RegistryWaits;
}

/** The leader holds a request for this time if it has no new records. */
export const pageWaitMs = 5_000;

export const refusedPage = (code: ErrorCode, errorMessage: string): FetchSchemasResponse =>
  fetchSchemasResponse({ errorCode: code, errorMessage });

export const notLeading = (): FetchSchemasResponse =>
  refusedPage(errorCode.NOT_LEADER_OR_FOLLOWER, `The leader of the topic ${schemasTopicName} is changing.`);

const epochBefore = (log: PartitionLog, offset: number): number =>
  log.epochs.epochFor((offset - 1) as Offset) ?? -1;

export class ReplicaPages {
  readonly #options: ReplicaPagesOptions;
  readonly #waiter = { onPartitionChange: (): void => this.#options.waits.wake() };
  #watched: Replica | undefined;
  #segments: readonly Segment[] = [];
  #logVersion = '';

  constructor(options: ReplicaPagesOptions) {
    this.#options = options;
  }

  /** From this call on, each commit and each change of role of the replica wakes the waits of the registry. */
  replicaOf(topicId: TopicId): Replica | undefined {
    const topic = this.#options.replicas.visibleTopicByName(schemasTopicName);
    const replica = topic?.id === topicId ? topic.replicas[0] : undefined;
    if (replica !== undefined && replica !== this.#watched) {
      this.#watched?.fetches.remove(this.#waiter);
      replica.fetches.add(this.#waiter, false);
      this.#watched = replica;
    }
    return replica;
  }

  leaderOf(topicId: TopicId): PartitionLeader | undefined {
    return this.replicaOf(topicId)?.leader;
  }

  /** Waits for new records if the reader has all. A reader with another leader epoch gets its answer at once, which confirms its view. */
  async readAsLeader(request: FetchSchemasRequest): Promise<FetchSchemasResponse> {
    const { waits } = this.#options;
    const { topicId, offset, knownLeaderEpoch } = request;
    const leader = this.leaderOf(topicId);
    if (leader === undefined) return notLeading();
    if (leader.leaderEpoch === knownLeaderEpoch)
      await waits.until(
        () => leader.hasEnded || leader.lastStableOffset > offset,
        waits.deadlineIn(pageWaitMs),
      );
    if (leader.hasEnded) return notLeading();
    return { ...(await this.read(request)), leaderEpoch: leader.leaderEpoch };
  }

  async read(request: FetchSchemasRequest): Promise<FetchSchemasResponse> {
    const { ports, readPath, waits } = this.#options;
    const { topicId, offset, lastEpoch } = request;
    const replica = this.replicaOf(topicId);
    if (replica === undefined || replica.isRewriting || waits.isStopped) return notLeading();
    const { log } = replica.stored;
    // The last record of the reader is missing here, or has another leader epoch.
    if (offset > log.logEndOffset || (offset > 0 && epochBefore(log, offset) !== lastEpoch))
      return refusedPage(errorCode.OFFSET_OUT_OF_RANGE, `The topic ${schemasTopicName} has lost records.`);
    const endOffset = Math.min(replica.lastStableOffset, log.writtenOffset);
    const { truncations } = log;
    const logVersion = this.#versionOf(log);
    try {
      const run = await readBatches(readPath, log, { from: offset, limit: endOffset, isCommitted: true });
      if (log.closed || log.truncations !== truncations) return notLeading();
      if (this.#versionOf(log) !== logVersion) return await this.read(request);
      if (run.nextOffset < endOffset && run.nextOffset <= offset)
        return refusedPage(
          errorCode.KAFKA_STORAGE_ERROR,
          `The topic ${schemasTopicName} cannot be read at offset ${offset}.`,
        );
      return fetchSchemasResponse({
        endOffset,
        nextOffset: run.nextOffset,
        lastEpoch: epochBefore(log, run.nextOffset),
        logVersion,
        batches: run.batches.map((bytes) => ({ bytes })),
      });
    } catch (error) {
      if (reportReadFailure(log, error, ports.logger) === 'interrupted') return notLeading();
      const message = `The topic ${schemasTopicName} cannot be read at offset ${offset}. The log of its broker has the reason.`;
      return refusedPage(errorCode.KAFKA_STORAGE_ERROR, message);
    }
  }

  /** Compaction replaces segments. So the version stays only while the log has all segments that it had at the last read. */
  #versionOf({ segments }: PartitionLog): string {
    const isSame =
      this.#segments.length > 0 && this.#segments.every((known, index) => known === segments[index]);
    if (!isSame) this.#logVersion = this.#options.ports.random.uuid();
    this.#segments = [...segments];
    return this.#logVersion;
  }
}
