// The first leader epoch of a mirrored partition. A client that comes from the source cluster must never see a lower epoch than it knows.

import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { generationOf, leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';

/** The source goes on with its elections while it is mirrored. This many are assumed never to happen. */
export const mirrorEpochJump: number = 2 ** 20;

/** An epoch has 31 bits. The rest is for the elections and restores of this cluster. A chain of about 2,000 mirrors reaches this limit. */
const firstEpochMax = 2 ** 31 - 2 ** 24;

/** `sourceEpoch` is -1 if the source does not tell it. Returns undefined if too few epochs would be left. */
export function firstMirroredEpoch(
  image: Pick<MetadataImage, 'configs'>,
  sourceEpoch: number,
): number | undefined {
  // A lost cluster may have added this partition after its last restore point. Its objects must not have the epochs of the new one.
  const epoch = Math.max(sourceEpoch, 0) + mirrorEpochJump + generationOf(image) * leaderEpochJump;
  return epoch <= firstEpochMax ? epoch : undefined;
}

/** Returns the source's epoch from which `firstEpoch` was made. Each later restore of this cluster makes the result lower. */
export const sourceEpochOf = (image: Pick<MetadataImage, 'configs'>, firstEpoch: number): number =>
  Math.max(0, firstEpoch - mirrorEpochJump - generationOf(image) * leaderEpochJump);
