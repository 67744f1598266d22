// A tagged field that Caudal adds to Envelope responses: the metadata offset up to which a broker must read to see the change. Nodes of
// Apache Kafka skip it.

import { numberIn, numberTag } from '../../../common/protocol/number-tag.ts';
import type { UnknownTag } from '../../../common/protocol/reader.ts';

const metadataOffsetTag = 10_000;

export const metadataOffsetField = (offset: number): UnknownTag => numberTag(metadataOffsetTag, offset);

/** Returns -1 if the sender does not add the field. */
export const metadataOffsetIn = (tags: readonly UnknownTag[] | undefined): number =>
  numberIn(tags, metadataOffsetTag) ?? -1;
