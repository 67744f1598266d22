/** The size of a topic, in words. */
import type { TopicSummary } from '../../../api/topics.ts';
import { formatBytes } from '../../ui/format.ts';

/** Returns an empty text if the size is unknown. */
export const sizeText = ({ sizeBytes, bucketBytes }: TopicSummary): string =>
  [
    sizeBytes && formatBytes(sizeBytes) + (bucketBytes ? ' on disk' : ''),
    bucketBytes && `${formatBytes(bucketBytes)} in the bucket`,
  ]
    .filter(Boolean)
    .join(', ');
