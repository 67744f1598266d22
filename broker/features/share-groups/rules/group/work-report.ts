// Decides what a share group may record as done, after its calls to the share coordinators have ended. The rest stays pending.

import type { TopicId } from '../../../../../common/base/brand.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import { partitionsOf } from '../../../../core/group/consumer/partitions.ts';
import type { StartOffsets, StateWork, StateWorkDone } from './share-state-work.ts';
import type { StateResult } from '../state/share-state.ts';

/** A job does the work that the group has requested by itself, or it sets the start offsets of a reset. */
export type StateJob = StateWork &
  ({ readonly kind: 'requested' } | { readonly kind: 'reset'; readonly resetId: string | undefined });

export const isDone = ({ errorCode: code }: StateResult): boolean => code === errorCode.NONE;

export const indexesOf = ({
  topicId,
  partitions,
}: StartOffsets): { topicId: TopicId; partitions: number[] } => ({
  topicId,
  partitions: partitions.map(({ partition }) => partition),
});

/** `results` has a list for each topic of `initializing`, and then one for each topic of `deleting`. */
export function reportOf(
  job: StateJob,
  results: readonly (readonly StateResult[])[],
): Pick<StateWorkDone, 'initialized' | 'deleted' | 'resetId'> {
  const { initializing, deleting } = job;
  const initialized = initializing.map(indexesOf).map(({ topicId, partitions }, at) => {
    const ofTopic = results[at]!;
    if (job.kind === 'reset')
      return { topicId, partitions: partitions.filter((_, index) => isDone(ofTopic[index]!)) };
    // Only a whole topic counts. Otherwise its failed partitions would later be new partitions of a known topic. They would start at their
    // first record, and not by `share.auto.offset.reset`.
    return { topicId, partitions: ofTopic.every(isDone) ? partitions : [] };
  });
  const deleted = deleting.filter((_, at) => results[initializing.length + at]!.every(isDone));
  const isComplete = results.length > 0 && results.flat().every(isDone);
  return {
    initialized: partitionsOf(initialized),
    deleted: new Set(deleted.map(({ topicId }) => topicId)),
    resetId: job.kind === 'reset' && isComplete ? job.resetId : undefined,
  };
}
