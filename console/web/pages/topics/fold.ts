/** What a running fold means for one partition. */
import type { TopicDetail } from '../../../api/topics.ts';

/** The partition that takes the writes of a closed one. Undefined for an open partition. */
export const targetOf = ({ fold }: TopicDetail, partition: number): number | undefined =>
  fold !== undefined && fold.phase !== 'undo' && partition >= fold.to ? partition % fold.to : undefined;
