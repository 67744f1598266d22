// The keys of the files in the bucket of a clone. A server that ignores checksums may store the wrong bytes of a put that has timed out,
// even after a restart of the clone. So each put has its own key: that of the origin, with a nonce.

import type { SavedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import type { ObjectFacts } from '../../../bucket/rules/object-key.ts';
import { inSubfolder } from '../../../bucket/rules/point-key.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { mapInSteps, type Steps } from '../../../../../common/protocol/steps/steps.ts';

/** A nonce delays the upload time of an object, which retention uses for records without a timestamp. So it stays small. */
const firstNoncesMax = 60_000;

/** Each start of a transfer begins with another nonce, and each further put of a file takes the next one. */
export const firstNonceAt = (wallMs: number): number => 1 + (Math.floor(wallMs) % firstNoncesMax);

export const objectWithNonce = (object: ObjectFacts, nonce: number): ObjectFacts => ({
  ...object,
  uploadTime: object.uploadTime + nonce,
});

export const pointFileWithNonce = (file: SavedPartitionFile, nonce: number): SavedPartitionFile =>
  inSubfolder({ ...file, pointId: file.pointId.split('/').at(-1)! }, nonce);

export function* withNonces(files: PointFileList, nonces: Uint32Array): Steps<PointFileList> {
  let at = 0;
  const pages = yield* mapInSteps(files.byPage(), (page) =>
    PointFileList.of(page.map((file) => pointFileWithNonce(file, nonces[at++]!))),
  );
  return PointFileList.concat(pages);
}

/** The nonce in the key of a point file. It is 0 for a key without a subfolder. */
export const nonceOf = (key: string): number =>
  Number(/^[^/]+\/copies\/[^/]+\/\d+\/(\d+)\//.exec(key)?.[1] ?? 0);

/** Removes the subfolder of a point file, or the upload time of an object. The nonce is in that part of the key. */
export const withoutNonce = (key: string): string =>
  key.replace(/^([^/]+\/copies\/[^/]+\/\d+\/)\d+\//, '$1').replace(/(\/\d{20}(?:-\w+){4})-\d+/, '$1');
