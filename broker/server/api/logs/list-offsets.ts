// ListOffsets (key 2), versions 0-11. Returns the offset for a timestamp, or for one of these special values:
//
//   -1 latest                    the high watermark; with read_committed, the last stable offset
//   -2 earliest                  the log start offset
//   -3 max timestamp             the record with the highest timestamp (v7, KIP-734)
//   -4 earliest local            the local start (v8)
//   -5 latest tiered             the last offset in the bucket, or -1 (v9)
//   -6 earliest pending upload   the first offset after the bucket; -1 if it is unknown, or the topic is not tiered (v11)
//
// Version 0 returns a list of offsets instead (segment-offsets.ts).
//
// The offset is -1 if all records are older than the timestamp. The response has leader epochs from version 4 on. A lookup in the
// bucket ends with REQUEST_TIMED_OUT after `timeoutMs` (v10, KIP-1075).
//
// A new leader answers OFFSET_NOT_AVAILABLE until it knows which records of earlier leaders are committed. Otherwise the offset could
// be lower than one that was returned before. Until version 4, the error is LEADER_NOT_AVAILABLE. It gives the same error for
// the latest tiered offset until it has listed its objects, if some records are only in the bucket. -1 would say that it has none.
//
// Before the broker reports an unknown partition, it catches up with the metadata. Other brokers may already list this one as the leader.
// librdkafka passes UNKNOWN_TOPIC_OR_PARTITION to the application.

import type { Offset } from '../../../../common/base/brand.ts';
import type { Long } from '../../../../common/base/long.ts';
import type { ClusterLink } from '../../../host/cluster-link.ts';
import { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { TimestampLookups } from '../../../host/replication/read/timestamp-lookups.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type ListOffsetsRequest,
  type ListOffsetsRequestPartition,
  type ListOffsetsResponse,
  type ListOffsetsResponsePartition,
  listOffsetsApi,
  listOffsetsResponse,
} from '../../../../common/protocol/generated/list-offsets.ts';
import { type AnyRoute, route } from '../../route.ts';
import { segmentOffsets } from './segment-offsets.ts';
import { stepsAtOnce } from '../../request-slicer.ts';
import { gapsIn, gapsTagOf } from '../../../../common/protocol/history/offset-gaps.ts';

export interface ListOffsetsDependencies {
  readonly replicas: ReplicaManager;
  readonly lookUps: TimestampLookups;
  readonly catchUp: ClusterLink['catchUp'];
  readonly timers: Timers;
  readonly tasks: Tasks;
  readonly clock: Clock;
  /** For a request without a timeout. */
  readonly remoteTimeoutMs: () => number;
}

/** When a response of version 0 has this many offsets, each further partition gets only one. A request may repeat a partition. */
const oldOffsetsMax = 100_000;

const leaderEpochVersion = 4;
const offsetNotAvailableVersion = 5;

const latest = -1;
const earliest = -2;
const maxTimestamp = -3;
const earliestLocal = -4;
const latestTiered = -5;
const earliestPendingUpload = -6;

/** First version that supports the special value. */
const versionOf: ReadonlyMap<number, number> = new Map([
  [latest, 1],
  [earliest, 1],
  [maxTimestamp, 7],
  [earliestLocal, 8],
  [latestTiered, 9],
  [earliestPendingUpload, 11],
]);

function answer(
  partitionIndex: number,
  fields: Partial<ListOffsetsResponsePartition>,
): ListOffsetsResponsePartition {
  return { partitionIndex, errorCode: errorCode.NONE, timestamp: -1, offset: -1, leaderEpoch: -1, ...fields };
}

const notAvailable = (partitionIndex: number, version: number): ListOffsetsResponsePartition =>
  answer(partitionIndex, {
    errorCode:
      version < offsetNotAvailableVersion ? errorCode.LEADER_NOT_AVAILABLE : errorCode.OFFSET_NOT_AVAILABLE,
  });

class ListOffsetsHandler {
  readonly #dependencies: ListOffsetsDependencies;

  constructor(dependencies: ListOffsetsDependencies) {
    this.#dependencies = dependencies;
  }

  async handle(request: ListOffsetsRequest, version: number): Promise<ListOffsetsResponse> {
    const { replicas, catchUp, timers } = this.#dependencies;
    if (catchUp !== undefined && this.#hasUnknownPartition(request)) await catchUp();
    if (version === 0) return this.#listSegments(request);
    const response = listOffsetsResponse();
    // Lookups in the bucket wait for the network, so they run together.
    const remote: Promise<void>[] = [];
    let isAnswered = false;
    let count = 0;
    const wantsGaps = gapsIn(request.unknownTags) !== undefined;
    for (const topic of request.topics) {
      const partitions: ListOffsetsResponsePartition[] = [];
      for (const asked of topic.partitions) {
        if (++count > stepsAtOnce && timers.budget.isSpent()) await timers.budget.nextSlice();
        const partition = replicas.leaderOf(replicas.visibleTopicByName(topic.name), asked.partitionIndex);
        if (!(partition instanceof PartitionLeader)) {
          partitions.push(answer(asked.partitionIndex, { errorCode: partition.errorCode }));
          continue;
        }
        const found = this.#lookUp(partition, asked, {
          readCommitted: request.isolationLevel === 1,
          version,
          wantsGaps,
        });
        if (!partition.stored.log.hasRemoteRecords) partitions.push(await found);
        else {
          const place =
            partitions.push(answer(asked.partitionIndex, { errorCode: errorCode.REQUEST_TIMED_OUT })) - 1;
          remote.push(
            found.then((one) => {
              if (!isAnswered) partitions[place] = one;
            }),
          );
        }
      }
      response.topics.push({ name: topic.name, partitions });
    }
    if (remote.length > 0) await this.#untilFound(remote, request.timeoutMs);
    isAnswered = true;
    // The field does not exist in these versions, and the encoder rejects a value in it.
    if (version < leaderEpochVersion)
      for (const { partitions } of response.topics) for (const one of partitions) one.leaderEpoch = -1;
    return response;
  }

  #listSegments(request: ListOffsetsRequest): ListOffsetsResponse {
    const { replicas, clock } = this.#dependencies;
    let room = oldOffsetsMax;
    const topics = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, timestamp, maxNumOffsets = 1 }) => {
        const partition = replicas.leaderOf(replicas.visibleTopicByName(name), partitionIndex);
        const countMax = Math.min(maxNumOffsets, Math.max(1, room));
        const found =
          partition instanceof PartitionLeader
            ? segmentOffsets(partition, { timestamp, countMax, now: clock.wall() })
            : partition.errorCode;
        if (typeof found === 'number') return answer(partitionIndex, { errorCode: found });
        room -= found.length;
        return answer(partitionIndex, { oldStyleOffsets: found });
      }),
    }));
    return listOffsetsResponse({ topics });
  }

  async #untilFound(lookups: readonly Promise<void>[], timeoutMs: number): Promise<void> {
    const { tasks, remoteTimeoutMs } = this.#dependencies;
    await tasks.withTimeout(Promise.all(lookups), timeoutMs > 0 ? timeoutMs : remoteTimeoutMs());
  }

  #hasUnknownPartition({ topics }: ListOffsetsRequest): boolean {
    return topics.some(({ name, partitions }) => {
      const count = this.#dependencies.replicas.visibleTopicByName(name)?.replicas.length ?? 0;
      return partitions.some(({ partitionIndex }) => partitionIndex >= count);
    });
  }

  async #lookUp(
    partition: PartitionLeader,
    asked: ListOffsetsRequestPartition,
    how: { readonly readCommitted: boolean; readonly version: number; readonly wantsGaps: boolean },
  ): Promise<ListOffsetsResponsePartition> {
    const { partitionIndex, currentLeaderEpoch, timestamp } = asked;
    if (timestamp < 0 && how.version < (versionOf.get(Number(timestamp)) ?? Infinity))
      return answer(partitionIndex, { errorCode: errorCode.UNSUPPORTED_VERSION });
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== partition.leaderEpoch)
      return answer(partitionIndex, {
        errorCode:
          currentLeaderEpoch < partition.leaderEpoch
            ? errorCode.FENCED_LEADER_EPOCH
            : errorCode.UNKNOWN_LEADER_EPOCH,
      });
    const limit = how.readCommitted ? partition.lastStableOffset : partition.highWatermark;
    const { log } = partition.stored;
    const { leaderEpoch, gaps } = partition;
    const tags = how.wantsGaps && gaps && { unknownTags: [gapsTagOf(gaps)] };
    if (timestamp === latest)
      return partition.knowsHighWatermark
        ? answer(partitionIndex, { offset: limit, leaderEpoch, ...tags })
        : notAvailable(partitionIndex, how.version);
    if (timestamp < 0 && timestamp !== maxTimestamp) {
      const offset = this.#boundary(partition, Number(timestamp));
      if (offset === undefined) return notAvailable(partitionIndex, how.version);
      return answer(partitionIndex, { offset, leaderEpoch: log.epochs.epochFor(offset as Offset) ?? -1 });
    }
    const found = await this.#search(partition, partitionIndex, { timestamp, limit });
    // A record that matches may be committed, although this leader does not know it yet.
    const isUnsure = found.offset < 0 && found.errorCode === errorCode.NONE && !partition.knowsHighWatermark;
    return isUnsure ? notAvailable(partitionIndex, how.version) : found;
  }

  /** Undefined if the bucket has records, and the leader has not listed them yet. */
  #boundary(partition: PartitionLeader, wanted: number): number | undefined {
    const { log } = partition.stored;
    if (wanted === earliest) return log.logStartOffset;
    if (wanted === earliestLocal) return log.localStartOffset;
    const { replicas } = this.#dependencies;
    if (
      replicas.storedTopic(log.topicId)?.config.remoteStorageEnable !== true ||
      replicas.tiering === undefined
    )
      return -1;
    const uploaded = replicas.tiering.uploadedOffset(partition);
    if (uploaded === undefined && log.hasRemoteRecords)
      return wanted === earliestPendingUpload ? -1 : undefined;
    const pending = uploaded ?? log.logStartOffset;
    if (wanted === earliestPendingUpload) return pending;
    return pending > log.logStartOffset ? pending - 1 : -1;
  }

  async #search(
    partition: PartitionLeader,
    partitionIndex: number,
    { timestamp, limit }: { readonly timestamp: Long; readonly limit: number },
  ): Promise<ListOffsetsResponsePartition> {
    const wanted = timestamp === maxTimestamp ? 'newest' : timestamp;
    const found = await this.#dependencies.lookUps.find(partition, wanted, limit);
    return answer(partitionIndex, typeof found === 'number' ? { errorCode: found } : (found ?? {}));
  }
}

function failure(request: ListOffsetsRequest, code: number): ListOffsetsResponse {
  return listOffsetsResponse({
    topics: request.topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitions.map((asked) => answer(asked.partitionIndex, { errorCode: code })),
    })),
  });
}

export function listOffsetsRoute(dependencies: ListOffsetsDependencies): AnyRoute {
  const handler = new ListOffsetsHandler(dependencies);
  return route(listOffsetsApi, {
    guard: (guards) => guards.listOffsets,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request, context) => handler.handle(request, context.apiVersion),
    failure,
  });
}
