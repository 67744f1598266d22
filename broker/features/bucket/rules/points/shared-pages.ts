// Lets the restore points in memory share the equal pages of their lists of files. Points name mostly the same files, so
// ten points need little more memory than one.

import type { FilePage } from './file-list.ts';
import { copyOfPage, type KeepPage, type SavedLog } from './saved-log-format.ts';
import type { Steps } from '../../../../../common/protocol/steps/steps.ts';

function isEqual(left: Uint8Array, right: Uint8Array): boolean {
  let at = 0;
  while (at < left.length && left[at] === right[at]) at++;
  return at === left.length && at === right.length;
}

/** The result shares the pages of all points that are read with it, and those of the partitions `inMemory`. */
export function* sharedPages(inMemory: readonly SavedLog[]): Steps<KeepPage> {
  const byHash = new Map<number, FilePage>();
  for (const { files } of inMemory) {
    for (const page of files.pages) byHash.set(page.hash, page);
    yield;
  }
  return (page) => {
    const known = byHash.get(page.hash);
    if (known !== undefined && isEqual(known.encoded, page.encoded)) return known;
    const own = copyOfPage(page);
    byHash.set(own.hash, own);
    return own;
  };
}
