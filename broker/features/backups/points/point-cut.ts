// One attempt of the active controller to cut all logs at one moment. Each step begins when all brokers have answered the one before:
//
//   hold      the coordinators decide no commit, and finish the markers of earlier ones
//   note      the leaders note their high watermarks, in the order of `../rules/points/point-content.ts`
//   release   each coordinator tells which of its shards have had no commit since it has answered `hold`
//
// If all shards have had none, no commit marker was written between two notes. `cut-notes.ts` is the side of the brokers.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import {
  type SavePartitionsRequest,
  savePartitionsRequest,
  type SavePartitionsResponse,
} from '../../../../common/protocol/generated/save-partitions.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { noLeader, type PartitionImage } from '../../../core/metadata/partition-image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import { transactionTopicName } from '../../../host/coordinator/internal-topics.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { withoutTopicRestores } from '../../bucket/rules/saved-topics.ts';
import {
  isOfGroups,
  stepsAfterGroups,
  type WantedPartition,
  wantedPartitions,
} from '../rules/points/point-content.ts';

export interface CutContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Resolves to undefined if the broker does not answer. */
  readonly ask: (
    broker: BrokerId,
    request: SavePartitionsRequest,
  ) => Promise<SavePartitionsResponse | undefined>;
  /** Returns the time for a point. It rises with each call. */
  readonly nextTime: () => number;
  /** Commits a record. Afterwards, `metadata` has each election from before the call. */
  readonly catchUp: () => Promise<void>;
}

export interface TakenCut {
  readonly timeMs: number;
  readonly ofGroups: readonly WantedPartition[];
  readonly image: MetadataImage;
}

export class CutError extends Error {
  override readonly name = 'CutError';
  /** True if another attempt would fail too. */
  isLasting = false;
}

/** A point has each record that was committed this long before its time. */
const notesMsMax = 1_000;
const notesPerRequest = 2_000;

const stateOf = ({ topic, index }: WantedPartition): PartitionImage => topic.partitions[index]!;

const shardsIn = ({ topics }: MetadataImage): readonly PartitionImage[] =>
  topics.visibleByName.get(transactionTopicName)?.partitions ?? [];

const leadersOf = (partitions: readonly PartitionImage[]): BrokerId[] =>
  [...new Set(partitions.map(({ leader }) => leader))].filter((id) => id !== noLeader);

const leadersIn = (image: MetadataImage): BrokerId[] => leadersOf(wantedPartitions(image).map(stateOf));

export class PointCut {
  readonly #context: CutContext;
  readonly #name: Pick<SavePartitionsRequest, 'pointId' | 'round'>;

  constructor(context: CutContext, name: Pick<SavePartitionsRequest, 'pointId' | 'round'>) {
    this.#context = context;
    this.#name = name;
  }

  /** Rejects with CutError. A partition without a leader gets no note. */
  async take(): Promise<TakenCut> {
    const { metadata, catchUp } = this.#context;
    const before = metadata.image();
    if (shardsIn(before).some(({ leader }) => leader === noLeader))
      throw new CutError(`a partition of ${transactionTopicName} has no leader`);
    // No commit waits for a broker that is down, or for a new connection.
    await this.#askAll(leadersIn(before), 'greet');
    const coordinators = leadersOf(shardsIn(before));
    const cut = await this.#holdAndNote(coordinators).catch(async (error: unknown) => {
      await this.#askAll(coordinators, 'release');
      throw error;
    });
    const answers = await this.#askAll(coordinators, 'release');
    const quiet = new Set(
      answers.flatMap(({ quietShards }) => quietShards.map((one) => `${one.index} ${one.leaderEpoch}`)),
    );
    // A broker that was replaced does not know what its successor has done.
    await catchUp();
    const after = metadata.image();
    if (!shardsIn(after).every(({ leaderEpoch }, index) => quiet.has(`${index} ${leaderEpoch}`)))
      throw new CutError('a transaction coordinator has changed, or has ended its hold');
    const isReplaced = (one: WantedPartition): boolean =>
      storedTopic(after.topics, one.topicId)?.partitions[one.index]?.leaderEpoch !== stateOf(one).leaderEpoch;
    if (cut.ofGroups.some(isReplaced) || wantedPartitions(cut.image).some(isReplaced))
      throw new CutError('a leader has changed');
    return cut;
  }

  /** Tells all leaders that the point goes on, so that they keep the records of their notes. */
  async renew(): Promise<void> {
    const { ask, metadata } = this.#context;
    const request = savePartitionsRequest({ ...this.#name, cutStep: 'greet' });
    await Promise.all(leadersIn(metadata.image()).map((id) => ask(id, request)));
  }

  async #holdAndNote(coordinators: readonly BrokerId[]): Promise<TakenCut> {
    const { metadata, ports, nextTime } = this.#context;
    await this.#askAll(coordinators, 'hold');
    const beganAt = ports.clock.monotonic();
    const ofGroups = wantedPartitions(metadata.image()).filter(isOfGroups);
    await this.#note(ofGroups);
    const image = withoutTopicRestores(metadata.image());
    for (const step of stepsAfterGroups(wantedPartitions(image))) await this.#note(step);
    if (ports.clock.monotonic() - beganAt > notesMsMax) throw new CutError('the leaders answer too slowly');
    // The time follows all notes, so that a restore to a time brings no later record.
    return { timeMs: nextTime(), ofGroups, image };
  }

  async #note(partitions: readonly WantedPartition[]): Promise<void> {
    const asked: Promise<unknown>[] = [];
    for (const [leader, own] of Map.groupBy(partitions, (one) => stateOf(one).leader))
      for (let at = 0; leader !== noLeader && at < own.length; at += notesPerRequest) {
        const notes = own
          .slice(at, at + notesPerRequest)
          .map((one) => ({ topicId: one.topicId, index: one.index, leaderEpoch: stateOf(one).leaderEpoch }));
        asked.push(this.#ask(leader, { cutStep: 'note', notes }));
      }
    await Promise.all(asked);
  }

  #askAll(brokers: readonly BrokerId[], cutStep: string): Promise<SavePartitionsResponse[]> {
    return Promise.all(brokers.map((id) => this.#ask(id, { cutStep })));
  }

  async #ask(broker: BrokerId, step: Partial<SavePartitionsRequest>): Promise<SavePartitionsResponse> {
    const answer = await this.#context.ask(broker, savePartitionsRequest({ ...this.#name, ...step }));
    if (answer === undefined) throw new CutError(`broker ${broker} does not answer`);
    if (answer.isStepDone) return answer;
    const lacksBucket = answer.errorCode === errorCode.INVALID_REQUEST;
    if (answer.errorCode !== errorCode.NONE && !lacksBucket)
      throw new CutError(`broker ${broker} answers ${errorName(answer.errorCode)}`);
    if (step.cutStep === 'hold')
      throw new CutError(`broker ${broker} is loading its transactions, or cannot write their markers`);
    const error = new CutError(
      `broker ${broker} ${lacksBucket ? 'has no bucket' : 'runs release 0.5.0 or an older one'}`,
    );
    error.isLasting = true;
    throw error;
  }
}
