/** The requests that read records and offsets. Each is sent once, and the history gets its response. */
import type { Connection } from '../../../../client/connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { fetchApi } from '../../../../common/protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../../../common/protocol/generated/list-offsets.ts';
import { offsetFetchApi } from '../../../../common/protocol/generated/offset-fetch.ts';
import { fetchOf, listOffsetsOf, offsetFetchOf } from '../../../support/wire/requests.ts';
import type { ClientHistory, FetchOutcome, FetchQuestion } from '../model/client-history.ts';
import { nameOf, type TopicPlace } from '../model/sent-records.ts';
import { type RoutedClient, throwIfFailed } from './routed-client.ts';

export interface FetchOrder extends FetchQuestion {
  readonly maxBytes?: number;
  readonly maxWaitMs?: number;
  readonly leaderEpoch?: number;
}

export interface FetchReport extends FetchOutcome {
  readonly start: number;
  readonly stableEnd: number;
}

/** Resolves with undefined if the offset is out of range. */
export async function fetchOnce(
  history: ClientHistory,
  connection: Connection,
  order: FetchOrder,
): Promise<FetchReport | undefined> {
  const { place, offset, readsCommitted, maxBytes = 1 << 20, maxWaitMs = 0, leaderEpoch = -1 } = order;
  const request = fetchOf(place.topic, {
    partition: place.partition,
    offset,
    maxWaitMs,
    partitionMaxBytes: maxBytes,
    isolationLevel: readsCommitted ? 1 : 0,
    position: { currentLeaderEpoch: leaderEpoch },
  });
  const checkStart = history.of(place).expectStart(leaderEpoch);
  const response = await connection.request(fetchApi, request, { versionMax: 12 });
  throwIfFailed(response.errorCode, nameOf(place));
  const answer = response.responses[0]!.partitions[0]!;
  if (answer.errorCode === errorCode.OFFSET_OUT_OF_RANGE) {
    history.sawStart(place, answer.logStartOffset);
    return undefined;
  }
  throwIfFailed(answer.errorCode, nameOf(place));
  checkStart(answer.logStartOffset);
  return {
    ...history.fetched(order, answer),
    start: answer.logStartOffset,
    stableEnd: answer.lastStableOffset,
  };
}

/** Asks the leader for the start of its log, or for its high watermark. */
export function boundOf(
  history: ClientHistory,
  client: RoutedClient,
  place: TopicPlace,
  bound: 'start' | 'end',
): Promise<number> {
  return client.atLeader(place, async (connection, { leaderEpoch }) => {
    const request = listOffsetsOf(place.topic, bound === 'start' ? -2 : -1, [place.partition]);
    request.topics[0]!.partitions[0]!.currentLeaderEpoch = leaderEpoch;
    const checkStart = history.of(place).expectStart(leaderEpoch);
    const { topics } = await connection.request(listOffsetsApi, request, { versionMax: 7 });
    const answer = topics[0]!.partitions[0]!;
    throwIfFailed(answer.errorCode, nameOf(place));
    if (bound === 'start') checkStart(answer.offset);
    return answer.offset;
  });
}

/** The stable offsets of a group in partitions of one topic, or -1. */
export function committedOffsets(
  client: RoutedClient,
  groupId: string,
  places: readonly TopicPlace[],
): Promise<number[]> {
  const partitions = places.map(({ partition }) => partition);
  const request = { ...offsetFetchOf(groupId, places[0]!.topic, partitions), requireStable: true };
  return client.atCoordinator('group', groupId, async (connection) => {
    const group = (await connection.request(offsetFetchApi, request, { versionMax: 8 })).groups[0]!;
    throwIfFailed(group.errorCode, groupId);
    return partitions.map((partition) => {
      const answer = group.topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)!;
      throwIfFailed(answer.errorCode, groupId);
      return Number(answer.committedOffset);
    });
  });
}
