// Keeps SavePartitions small. A leader needs only the first and the last files of the previous point, so the controller sends an
// outline, in which each *placeholder* stands for many older files. Leaders of all releases take a placeholder for a
// large file, and return it if its records are still right. The controller then puts the files back.
//
// Older placeholders stand for more files. So a truncated log uploads only a few times as much as it has lost.

import type { SavedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { ProtocolError } from '../../../../../common/protocol/protocol-error.ts';
import type { Steps } from '../../../../../common/protocol/steps/steps.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';

/** A leader can merge only files that it sees (`reusable-files.ts`). */
export const shownFilesMin = 10;
const growth = 4;

export const isPlaceholder = ({ pointId }: SavedPartitionFile): boolean => pointId === '';

/** The first file and the last `shown` files stay as they are. */
export function outlineOf(files: PointFileList, shown: number): SavedPartitionFile[] {
  const placeholders: SavedPartitionFile[] = [];
  for (let end = files.length - shown, count = growth ** 2; end > 1; end -= count, count *= growth) {
    const { baseOffset } = files.fileAt(Math.max(1, end - count));
    placeholders.unshift({ ...files.fileAt(end - 1), baseOffset, pointId: '', bytes: 2 ** 31 - 1 });
  }
  if (placeholders.length === 0) return [...files];
  return [files.fileAt(0), ...placeholders, ...files.between(placeholders.at(-1)!.endOffset)];
}

/** `answer` is the result of a leader that has got an outline of `previous`. Throws ProtocolError. */
export function* withoutPlaceholders(answer: SavedLog, previous: PointFileList | undefined): Steps<SavedLog> {
  let base: number | undefined;
  let end: number | undefined;
  for (const files of answer.files.byPage()) {
    base ??= files.find(isPlaceholder)?.baseOffset;
    end = files.findLast(isPlaceholder)?.endOffset ?? end;
    yield;
  }
  if (base === undefined || end === undefined) return answer;
  const from = Math.max(base, answer.filesOffset);
  const reused = previous?.between(from, end);
  if (reused?.pages.at(-1)?.endOffset !== end || reused.fileAt(0).baseOffset > from)
    throw new ProtocolError('a leader has reused files that the last restore point does not have');
  const files = PointFileList.concat([answer.files.between(-1, from), reused, answer.files.between(end)]);
  return { ...answer, files };
}
