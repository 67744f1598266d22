// The keys of the files in the bucket of a clone. A server that ignores checksums may store the wrong bytes of a put that has timed out,
// even after a restart of the clone. So each put has its own key: a *variant* of the key in the origin.

import type { SavedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import type { ObjectFacts } from '../../../bucket/rules/object-key.ts';
import { inSubfolder } from '../../../bucket/rules/point-key.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { mapInSteps, type Steps } from '../../../../../common/protocol/steps/steps.ts';

/** A variant delays the upload time of an object, which retention uses for records without a timestamp. So it stays small. */
const firstVariantsMax = 60_000;

/** Each start of a transfer begins with another variant, and each further put of a file takes the next one. */
export const firstVariantAt = (wallMs: number): number => 1 + (Math.floor(wallMs) % firstVariantsMax);

export const objectVariant = (object: ObjectFacts, variant: number): ObjectFacts => ({
  ...object,
  uploadTime: object.uploadTime + variant,
});

export const pointFileVariant = (file: SavedPartitionFile, variant: number): SavedPartitionFile =>
  inSubfolder({ ...file, pointId: file.pointId.split('/').at(-1)! }, variant);

export function* withVariants(files: PointFileList, variants: Uint32Array): Steps<PointFileList> {
  let at = 0;
  const pages = yield* mapInSteps(files.byPage(), (page) =>
    PointFileList.of(page.map((file) => pointFileVariant(file, variants[at++]!))),
  );
  return PointFileList.concat(pages);
}

/** The variant in the key of a point file. It is 0 for a key without a subfolder. */
export const variantOf = (key: string): number =>
  Number(/^[^/]+\/copies\/[^/]+\/\d+\/(\d+)\//.exec(key)?.[1] ?? 0);

/** Removes the subfolder of a point file, or the upload time of an object. All variants of a key have the same result. */
export const withoutVariant = (key: string): string =>
  key.replace(/^([^/]+\/copies\/[^/]+\/\d+\/)\d+\//, '$1').replace(/(\/\d{20}(?:-\w+){4})-\d+/, '$1');
