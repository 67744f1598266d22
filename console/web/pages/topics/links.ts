/** The addresses of other pages to which a topic leads. */
import { path, withQuery } from '../../data/api.ts';

interface Moment {
  readonly partition?: number | undefined;
  readonly timeMs?: number;
}

export const recordsLink = (topic: string, { partition, timeMs }: Moment): string =>
  withQuery(path`/topics/${topic}/records`, { partitions: partition, timeMs });

export const resetLink = (groupId: string, topic: string, { partition, timeMs }: Moment): string =>
  withQuery(path`/groups/${groupId}`, { reset: 'time', topic, time: timeMs, partition });
