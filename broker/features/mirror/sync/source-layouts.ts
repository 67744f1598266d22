// Reads the folds and order barriers of a source cluster that runs Caudal, and how far a mirrored topic has got with a fold.

import type { Connection } from '../../../../client/connection.ts';
import { ApiError, KafkaClientError } from '../../../../client/errors.ts';
import { latestTimestamp, listOffsets } from '../../../../client/offsets.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { barrierStateOf } from '../../../../common/base/order-barrier.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { decodeFold, type Fold } from '../../../../common/protocol/fold.ts';
import {
  describeFoldsApi,
  type DescribeFoldsResponseTopic,
} from '../../../../common/protocol/generated/describe-folds.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../../common/protocol/generated/metadata.ts';
import { foldStampOf } from '../../../../common/protocol/mirror/copy-fetch.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { partitionsPerRequestMax } from '../../../core/config/new-partitions.ts';
import { isPlausibleFold } from '../rules/sync/layout-plan.ts';
import type { SourceTopic } from '../rules/sync/source-topic.ts';
import { sourceTopicsIn } from './source-reads.ts';
import type { SyncPass } from './sync-pass.ts';

type ListedTopic = SourceTopic | ApiError;

async function describe(
  connection: Connection,
  topics: string[],
): Promise<Map<string, DescribeFoldsResponseTopic>> {
  const response = await connection.request(describeFoldsApi, { topics });
  return new Map(response.topics.map((one) => [one.name, one]));
}

const textOf = ({ fold, barrier }: DescribeFoldsResponseTopic): string => `${barrier} ${fold?.join()}`;

function withLayout(topic: SourceTopic, answer: DescribeFoldsResponseTopic): ListedTopic {
  const invalid = new ApiError(errorCode.UNKNOWN_SERVER_ERROR, topic.name, 'its fold is not valid');
  let fold: Fold | undefined;
  try {
    fold = answer.fold === null ? undefined : decodeFold(answer.fold);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return invalid;
  }
  // Metadata may list the hidden partitions to all clients.
  const leaderEpochs = topic.leaderEpochs.slice(0, fold?.phase === 'gone' ? fold.to : undefined);
  if (fold !== undefined && !isPlausibleFold(fold, leaderEpochs.length, partitionsPerRequestMax))
    return invalid;
  const barrier = barrierStateOf(answer.barrier, answer.barrierOutcome);
  return { ...topic, leaderEpochs, fold, barrier, lossAtMs: answer.lossAtMs };
}

/**
 * Adds its fold and its barrier to each topic that has one. The partitions of such a topic are read again, between two equal answers of one
 * broker, so that they fit together. Returns the topics that have changed meanwhile, and removes them from `listed`.
 */
export async function readLayouts({ source }: SyncPass, listed: Map<string, ListedTopic>): Promise<string[]> {
  const connection = await source.any();
  if (!connection.serves(describeFoldsApi) || listed.size === 0) return [];
  const before = await describe(connection, [...listed.keys()]);
  const names = [...listed.keys()].filter((name) => {
    const answer = before.get(name);
    return answer !== undefined && (answer.fold !== null || answer.barrier !== '');
  });
  if (names.length === 0) return [];
  const topics = names.map((name) => metadataRequestTopic({ name }));
  const request = metadataRequest({ topics, allowAutoTopicCreation: false });
  const again = sourceTopicsIn(await connection.request(metadataApi, request));
  const after = await describe(connection, names);
  const changing: string[] = [];
  for (const name of names) {
    const topic = again.get(name);
    const answer = after.get(name);
    if (topic === undefined || answer === undefined || textOf(answer) !== textOf(before.get(name)!)) {
      listed.delete(name);
      changing.push(name);
    } else listed.set(name, topic instanceof ApiError ? topic : withLayout(topic, answer));
  }
  return changing;
}

/** The ends that the partitions of a source had after a fold. They are read once, so that a copy can reach them while producers write. */
export class EndsAfterFolds {
  #known = new Map<TopicId, { readonly moment: string; readonly ends: readonly number[] }>();

  /** Forgets all other topics. A topic whose ends cannot be read now has none. */
  async read({ source }: SyncPass, topics: readonly SourceTopic[]): Promise<Map<string, readonly number[]>> {
    const before = this.#known;
    this.#known = new Map();
    for (const { name: topic, topicId, fold, leaderEpochs, lossAtMs } of topics) {
      // After a loss, the source may never reach its former ends again.
      const moment = `${foldStampOf(fold)} ${lossAtMs}`;
      const known = before.get(topicId);
      const partitions = [...leaderEpochs.keys()];
      try {
        const read = async (): Promise<number[]> => {
          const ends = await listOffsets(source, { topic, partitions, timestamp: latestTimestamp });
          return partitions.map((index) => ends.get(index)!);
        };
        this.#known.set(topicId, known?.moment === moment ? known : { moment, ends: await read() });
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
      }
    }
    return new Map(topics.map(({ name, topicId }) => [name, this.#known.get(topicId)?.ends ?? []]));
  }
}
