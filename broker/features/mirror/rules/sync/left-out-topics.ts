// The note with the topics that a mirror could not create. A mirror that has ended no longer lists the topics of its source cluster, and its
// description must still name those that it never copied.

import type { MirrorImage } from '../../../../core/metadata/feature-records/mirrors.ts';
import type { SyncProblem } from './source-topic.ts';

export const leftOutNote = 'left.out';

/** The value of a note has at most 32,767 bytes. */
const namesMax = 100;

/** Returns the value of the note after a pass with these problems. Null removes the note. */
export function leftOutValue(problems: readonly SyncProblem[]): string | null {
  const names = problems.filter(({ cause }) => cause === 'topic-conflict').map(({ topic }) => topic);
  return names.length === 0 ? null : names.sort().slice(0, namesMax).join();
}

export const leftOutTopics = ({ notes }: MirrorImage): string[] => notes.get(leftOutNote)?.split(',') ?? [];
