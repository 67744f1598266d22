// Real evictions from the page cache of Linux.

import { mustRun } from './process.ts';

/** Pages that a socket still holds stay in the cache. */
export async function evictFile(path: string): Promise<void> {
  await mustRun('dd', ['if=/dev/null', `of=${path}`, 'oflag=nocache', 'conv=notrunc,fdatasync', 'count=0']);
}
