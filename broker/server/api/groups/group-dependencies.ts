// Dependencies of the group APIs.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import type { MemberGate } from '../../../host/coordinator/member-gate.ts';

export interface GroupDependencies {
  readonly groups: Pick<
    CoordinatorHost,
    'ask' | 'askAndWait' | 'askAll' | 'commitInTransaction' | 'inTurns' | 'uniqueSuffix'
  >;
  readonly gate: Pick<MemberGate, 'onJoin' | 'onHeartbeat'>;
  readonly image: () => MetadataImage;
}

/** First version of OffsetCommit and OffsetFetch that names topics by id. */
export const topicIdsVersion = 10;

/** Partition numbers come from clients: they may be negative. */
export const hasPartition = (topic: TopicImage | undefined, partition: number): boolean =>
  topic?.partitions[partition] !== undefined;

export const topicNameOf = (image: MetadataImage, id: TopicId): string | undefined =>
  image.topics.visibleById.get(id)?.name;
