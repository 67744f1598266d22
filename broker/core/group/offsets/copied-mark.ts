// Tells the offsets that a mirror has copied from those that were committed here. A copied offset has an empty tagged field, which Apache
// Kafka and older releases ignore. A local commit or reset writes a new value, so it removes the field.

import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { followsSource } from '../../metadata/feature-records/topic-mirror.ts';
import type { CatalogTopic } from '../topic-catalog.ts';

const copiedTag = 10_000;

export const copiedFields: { readonly unknownTags: UnknownTag[] } = {
  unknownTags: [{ tag: copiedTag, bytes: new Uint8Array(0) }],
};

export const isCopied = ({ unknownTags }: OffsetCommitValue): boolean =>
  unknownTags?.some(({ tag }) => tag === copiedTag) === true;

/**
 * Returns the start of the retention time of a copied offset, given the start by the usual rules. Undefined: it does not expire. While the
 * topic follows its source cluster, only the mirror removes the offset. Afterwards the group gets the whole retention time.
 */
export function copiedRetentionStart(
  topic: CatalogTopic | undefined,
  value: OffsetCommitValue,
  usual: number | undefined,
): number | undefined {
  if (usual === undefined || (topic !== undefined && followsSource(topic))) return undefined;
  return Math.max(usual, value.commitTimestamp, topic?.mirror?.changedAtMs ?? -1);
}
