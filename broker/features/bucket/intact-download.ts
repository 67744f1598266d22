// Tells a damaged object from a damaged transfer. Elections and restores give up the records of a damaged object, so
// they must be sure. A damaged transfer mostly has other wrong bytes each time, and a damaged object always has the same ones.

import { ObjectStoreError } from '../../../common/port/object-store.ts';

/** The result of one download. */
export type DownloadAttempt<T> =
  | { readonly kind: 'done'; readonly value: T }
  /** `checksum` is that of the bytes that have arrived. */
  | { readonly kind: 'wrong-bytes'; readonly checksum: number };

const variantsMax = 4;
/** A trailer may have only 1,000 bits. So two transfers can flip the same one. */
const equalDownloadsMin = 3;

/**
 * Repeats `download` until its bytes are right. Resolves to undefined if the object is damaged: three downloads had the
 * same wrong bytes. Rejects with ObjectStoreError if four downloads had different wrong bytes.
 */
export async function downloadIntact<T>(
  key: string,
  download: () => Promise<DownloadAttempt<T>>,
): Promise<T | undefined> {
  const wrongChecksums = new Map<number, number>();
  while (wrongChecksums.size < variantsMax) {
    const attempt = await download();
    if (attempt.kind === 'done') return attempt.value;
    const count = (wrongChecksums.get(attempt.checksum) ?? 0) + 1;
    if (count === equalDownloadsMin) return undefined;
    wrongChecksums.set(attempt.checksum, count);
  }
  throw new ObjectStoreError('checksum', `the downloads of ${key} have different wrong bytes`);
}
