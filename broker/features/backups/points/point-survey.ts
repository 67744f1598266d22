// Collects the content of one restore point from the leaders, in four steps. Each step begins when the one before has ended:
//
//   1. the offsets of groups and the state of share groups, so that no group is ahead of its records
//   2. the sources of folds, which are emptied once their targets have their keys
//   3. all other partitions
//   4. the topic of the schema registry, so that it has the schema of every saved record
//
// A partition that cannot be saved keeps its content of the last point, and counts as failed.
//
// - A *fold* reduces the number of partitions of a topic. Its *sources* are the partitions that it closes, and its
//   *targets* take over their writes. In a compacted topic, the records of the sources are also copied to the targets.
// - A *round* is one pass through steps 2 to 4. Each request names its round, so that a leader drops its jobs of an
//   earlier one.

import type { BrokerId } from '../../../../common/base/brand.ts';
import {
  type SavedPartition,
  savedPartition,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import type {
  SavePartitionsRequest,
  SavePartitionsResponse,
} from '../../../../common/protocol/generated/save-partitions.ts';
import { firstLeaderEpochOf, closes, startOffsetOf } from '../../../core/metadata/feature-records/fold.ts';
import { imageRecords, type MetadataImage } from '../../../core/metadata/image.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import { schemasTopicName } from '../../../core/metadata/feature-records/schemas-topic.ts';
import { storedTopic, storedTopics, type TopicImage } from '../../../core/metadata/topics.ts';
import { withoutMirrorSecret } from '../rules/restored-mirrors.ts';
import {
  decodeSaved,
  encodeSaved,
  partitionKey,
  type RestorePoint,
} from '../../bucket/rules/point-format.ts';
import { isAboutCluster } from '../rules/restored-metadata.ts';
import { withoutTopicRestores } from '../../bucket/rules/saved-topics.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { offsetsTopicName, shareStateTopicName } from '../../../host/coordinator/internal-topics.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';

export interface SurveyContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Resolves to undefined if the broker does not answer. */
  readonly ask: (
    broker: BrokerId,
    request: SavePartitionsRequest,
  ) => Promise<SavePartitionsResponse | undefined>;
  readonly pause: (ms: number) => Promise<void>;
  /** Throws if this node must give up the point. */
  readonly requireActive: () => void;
}

/** A partition that the point must save. */
interface Wanted {
  readonly topic: TopicImage;
  readonly topicId: TopicImage['id'];
  readonly index: number;
  /** The time of the first failed attempt to save it. */
  failsSince?: number;
}

/**
 * A partition counts as failed after this time of failures. That is longer than an election, or the restart of a
 * broker.
 */
const patienceMs = 30_000;
const retryMs = 500;
const partitionsPerRequest = 2_000;
/** Steps 2 to 4 are repeated if partitions were removed or a fold began meanwhile. This limits the rounds. */
const roundsMax = 3;
/** The log names this many failed partitions. Further ones are only counted. */
const loggedMax = 10;

const isOfGroups = ({ topic: { name } }: Wanted): boolean =>
  name === offsetsTopicName || name === shareStateTopicName;
const isOfSchemas = ({ topic }: Wanted): boolean => topic.name === schemasTopicName;
const isFoldSource = ({ topic: { fold }, index }: Wanted): boolean =>
  fold !== undefined && fold.phase !== 'done' && closes(fold, index);

const partitionsOf = ({ topics }: MetadataImage): Wanted[] =>
  [...storedTopics(topics)].flatMap((topic) =>
    topic.partitions.map((_, index) => ({ topic, topicId: topic.id, index })),
  );

/** A point leaves out the registrations and settings of single nodes, the state of restore points, and the secrets of mirrors. */
const savedRecordsOf = (image: MetadataImage): RestorePoint['metadata'] =>
  [...imageRecords(image)].filter(isAboutCluster).map(withoutMirrorSecret);

/** A point with this metadata that has saved no partition. */
export function emptyPointOf(present: MetadataImage, timeMs: number): RestorePoint {
  const image = withoutTopicRestores(present);
  return { timeMs, metadata: savedRecordsOf(image), partitions: partitionsOf(image).map(nothingSaved) };
}

export class PointSurvey {
  readonly #context: SurveyContext;
  readonly #id: string;
  readonly #timeMs: number;
  /**
   * The content of each partition, by `partitionKey`. It begins as that of the last point, and each successful save
   * replaces an entry.
   */
  readonly #saved: Map<string, SavedPartition>;
  #round = 0;
  #failures = 0;

  constructor(context: SurveyContext, id: string, timeMs: number, previous: readonly SavedPartition[]) {
    this.#context = context;
    this.#id = id;
    this.#timeMs = timeMs;
    this.#saved = new Map(previous.map((saved) => [partitionKey(saved), saved]));
  }

  async run(): Promise<RestorePoint> {
    const { metadata } = this.#context;
    const ofGroups = partitionsOf(metadata.image()).filter(isOfGroups);
    await this.#save(ofGroups);
    for (;;) {
      // The metadata is taken after step 1, so it has every topic that the saved group offsets name. It is taken before
      // steps 2 to 4, so the saved logs have every offset that its folds name.
      const image = withoutTopicRestores(metadata.image());
      const all = partitionsOf(image);
      const others = all.filter((one) => !isOfGroups(one));
      await this.#save(others.filter(isFoldSource));
      const rest = others.filter((one) => !isFoldSource(one));
      await this.#save(rest.filter((one) => !isOfSchemas(one)));
      await this.#save(rest.filter(isOfSchemas));
      if (all.some((one) => this.#isOutdated(one))) {
        this.#round++;
        if (this.#round < roundsMax) continue;
      }
      const surveyed = new Set(ofGroups.map(partitionKey));
      // A topic of groups that was created after step 1 is saved as empty, and does not count as failed.
      const contentOf = (one: Wanted): SavedPartition =>
        isOfGroups(one) && !surveyed.has(partitionKey(one))
          ? { ...nothingSaved(one), isTiered: false, timeMs: this.#timeMs }
          : (this.#saved.get(partitionKey(one)) ?? nothingSaved(one));
      return { timeMs: this.#timeMs, metadata: savedRecordsOf(image), partitions: all.map(contentOf) };
    }
  }

  /** True if the partition was removed or emptied by a mirror, or another fold of its topic has begun. */
  #isOutdated({ topic, index }: Wanted): boolean {
    const now = storedTopic(this.#context.metadata.image().topics, topic.id);
    if (now?.partitions[index] === undefined || now.fold?.id !== topic.fold?.id) return true;
    return firstLeaderEpochOf(now, index) !== firstLeaderEpochOf(topic, index);
  }

  /** Returns `noLeader` for a partition without a leader, and undefined for one that was removed. */
  #leaderOf({ topicId, index }: Wanted): BrokerId | undefined {
    return storedTopic(this.#context.metadata.image().topics, topicId)?.partitions[index]?.leader;
  }

  async #save(partitions: readonly Wanted[]): Promise<void> {
    const pending = new Map(partitions.map((one) => [partitionKey(one), one]));
    while (pending.size > 0) {
      this.#context.requireActive();
      const byLeader = Map.groupBy(pending.values(), (one) => this.#leaderOf(one));
      await Promise.all(
        Array.from(byLeader, ([leader, own]) =>
          this.#ask(leader, own.slice(0, partitionsPerRequest), pending),
        ),
      );
      if (pending.values().some(({ failsSince }) => failsSince !== undefined))
        await this.#context.pause(retryMs);
    }
  }

  /** Asks one leader to save partitions. Removes those from `pending` that are saved, removed, or given up. */
  async #ask(
    leader: BrokerId | undefined,
    asked: readonly Wanted[],
    pending: Map<string, Wanted>,
  ): Promise<void> {
    if (leader === undefined) return asked.forEach((one) => pending.delete(partitionKey(one)));
    const partitions = asked.map(({ topicId, index }) => {
      const previous = this.#saved.get(partitionKey({ topicId, index }));
      return { topicId, index, previous: previous?.files.length ? encodeSaved(previous) : null };
    });
    const request = { pointId: this.#id, round: this.#round, partitions };
    const response = leader === noLeader ? undefined : await this.#context.ask(leader, request);
    if (response === undefined || response.errorCode !== 0) {
      const problem =
        leader === noLeader ? 'it has no leader' : `broker ${leader} does not answer, or has no bucket`;
      return asked.forEach((one) => this.#onFailure(one, problem, pending));
    }
    for (const { saved, problem, ...name } of response.partitions) {
      const one = pending.get(partitionKey(name));
      if (one === undefined) continue;
      if (saved === null) this.#onFailure(one, problem, pending);
      else {
        this.#saved.set(partitionKey(one), { ...decodeSaved(saved), timeMs: this.#timeMs });
        pending.delete(partitionKey(one));
      }
    }
  }

  #onFailure(one: Wanted, reason: string, pending: Map<string, Wanted>): void {
    const { clock, logger } = this.#context.ports;
    one.failsSince ??= clock.monotonic();
    if (clock.monotonic() - one.failsSince < patienceMs) return;
    pending.delete(partitionKey(one));
    if (this.#failures++ < loggedMax)
      logger.warn('a partition is not saved in the restore point', {
        partition: `${one.topic.name}-${one.index}`,
        reason,
      });
  }
}

/**
 * The entry of a partition that was never saved. It is marked as tiered, so that a restore looks for objects that
 * continue it.
 */
function nothingSaved({ topic, topicId, index }: Wanted): SavedPartition {
  const start = startOffsetOf(topic, index);
  return savedPartition({
    topicId,
    index,
    isTiered: true,
    startOffset: start,
    filesOffset: start,
    endOffset: start,
  });
}
