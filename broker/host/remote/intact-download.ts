// Tells a damaged object from a damaged transfer. Elections and restores give up the records of a damaged object, so
// they must be sure. A damaged transfer has other wrong bytes each time, and a damaged object always has the same ones.

import { ObjectStoreError } from '../../../common/port/object-store.ts';

/** The result of one download. */
export type DownloadAttempt<T> =
  | { readonly kind: 'done'; readonly value: T }
  /** `checksum` is that of the bytes that have arrived. */
  | { readonly kind: 'wrong-bytes'; readonly checksum: number };

const downloadsMax = 4;

/**
 * Repeats `download` until its bytes are right. Resolves to undefined if the object is damaged: two downloads had the
 * same wrong bytes. Rejects with ObjectStoreError if all downloads had different wrong bytes.
 */
export async function downloadIntact<T>(
  key: string,
  download: () => Promise<DownloadAttempt<T>>,
): Promise<T | undefined> {
  const wrongChecksums = new Set<number>();
  while (wrongChecksums.size < downloadsMax) {
    const attempt = await download();
    if (attempt.kind === 'done') return attempt.value;
    if (wrongChecksums.has(attempt.checksum)) return undefined;
    wrongChecksums.add(attempt.checksum);
  }
  throw new ObjectStoreError('checksum', `each download of ${key} has other bytes`);
}
