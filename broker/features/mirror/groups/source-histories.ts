// Asks a source cluster whether the offsets of its groups belong to the records that are copied (`broker/features/mirror/rules/groups/offset-history.ts`).
// Call it after the offsets are read: a loss in between is then noticed too.

import type { Cluster } from '../../../../client/cluster.ts';
import { ApiError, type KafkaClientError } from '../../../../client/errors.ts';
import { epochEndOf } from '../../../../client/plan-check.ts';
import { type PartitionRoute, routeOf, type TopicRoute } from '../../../../client/route.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { EpochEnd } from '../../../../common/base/history/position.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import {
  epochToProve,
  hasOtherHistory,
  isOtherTopic,
  isProven,
  type HistoryVerdict,
} from '../rules/groups/offset-history.ts';
import { clientErrorIn } from './source-coordinators.ts';
import { noFailure } from '../rules/outcomes.ts';

/** The offset is limited to the local end. */
export interface OffsetInCopy {
  readonly topic: TopicImage;
  readonly partition: number;
  readonly offset: number;
}

/** A question that the source's leader must still answer: where does this epoch end? */
interface OpenProof {
  readonly topic: string;
  readonly leader: PartitionRoute;
  readonly epoch: number;
}

const questionsInFlightMax = 64;

const keyOf = ({ topic, leader, epoch }: OpenProof): string => `${topic}/${leader.partition}/${epoch}`;

export class SourceHistories {
  readonly #routes = new Map<string, TopicRoute | KafkaClientError>();
  readonly #ends = new Map<string, EpochEnd>();

  /** `names` must have the topics of all offsets. Rejects with a KafkaClientError if the source cluster does not answer. */
  static async read(
    cluster: Cluster,
    names: ReadonlySet<string>,
    offsets: readonly OffsetInCopy[],
  ): Promise<SourceHistories> {
    const histories = new SourceHistories();
    if (names.size === 0) return histories;
    const metadata = await cluster.metadata([...names]);
    for (const one of metadata.topics) {
      const name = one.name ?? '';
      const isKnown = one.errorCode === errorCode.NONE;
      histories.#routes.set(
        name,
        isKnown
          ? routeOf(name, { ...metadata, topics: [one] })
          : new ApiError(one.errorCode, `topic ${name}`),
      );
    }
    const proofs = offsets.map((one) => histories.#judge(one)).filter((one) => typeof one === 'object');
    const silent = new Set<number>();
    await processInParallel(
      [...new Map(proofs.map((one) => [keyOf(one), one])).values()],
      questionsInFlightMax,
      async (proof) => {
        const { topic, leader, epoch } = proof;
        // Each further question would wait for its own timeout.
        if (silent.has(leader.leaderId)) return;
        try {
          histories.#ends.set(keyOf(proof), await epochEndOf(cluster, topic, leader, epoch));
        } catch (error) {
          if (!(clientErrorIn(error) instanceof ApiError)) silent.add(leader.leaderId);
        }
      },
    );
    return histories;
  }

  /** The error of a topic that the source cluster does not describe, as after its deletion. */
  get firstError(): KafkaClientError | undefined {
    return this.#routes.values().find((route) => route instanceof Error);
  }

  hasPartition({ topic, partition }: OffsetInCopy): boolean {
    const route = this.#routes.get(topic.name);
    return !(route instanceof Error) && route?.partitions[partition] !== undefined;
  }

  verdictOn(offset: OffsetInCopy): HistoryVerdict {
    const proof = this.#judge(offset);
    if (typeof proof === 'string') return proof;
    return isProven(offset.offset, proof.epoch, this.#ends.get(keyOf(proof))) ? 'same' : 'unproven';
  }

  /** Returns the verdict if the metadata of both clusters decides it, and otherwise the question for the leader in the source cluster. */
  #judge({ topic: { name, mirror }, partition, offset }: OffsetInCopy): HistoryVerdict | OpenProof {
    const route = this.#routes.get(name);
    const state = mirror?.partitions[partition];
    if (hasOtherHistory(state?.failure ?? noFailure)) return 'other';
    if (route === undefined || route instanceof Error || mirror === undefined) return 'unproven';
    if (isOtherTopic(mirror, route.topicId)) return 'other';
    const leader = route.partitions[partition];
    if (state === undefined || leader === undefined) return 'same';
    const epoch = epochToProve(state, leader, offset);
    return typeof epoch === 'number' ? { topic: name, leader, epoch } : epoch;
  }
}
