// Lets the restore points in memory share the equal pages of their lists of files. Points name mostly the same files, so
// ten points need little more memory than one. The table keeps no page alive.

import type { FilePage } from '../rules/points/file-list.ts';
import { copyOfPage, type KeepPage } from '../rules/points/saved-log-format.ts';

/** A smaller page costs less than its entry in the table. */
const sharedFilesMin = 4;

function isEqual(left: Uint8Array, right: Uint8Array): boolean {
  let at = 0;
  while (at < left.length && left[at] === right[at]) at++;
  return at === left.length && at === right.length;
}

export function sharedPages(): KeepPage {
  const byHash = new Map<number, WeakRef<FilePage>>();
  const cleanup = new FinalizationRegistry<number>((hash) => {
    if (byHash.get(hash)?.deref() === undefined) byHash.delete(hash);
  });
  return (page) => {
    if (page.count < sharedFilesMin) return copyOfPage(page);
    const known = byHash.get(page.hash)?.deref();
    if (known !== undefined && isEqual(known.encoded, page.encoded)) return known;
    const own = copyOfPage(page);
    byHash.set(own.hash, new WeakRef(own));
    cleanup.register(own, own.hash);
    return own;
  };
}
