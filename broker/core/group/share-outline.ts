// All that the core knows of a share group (KIP-932). Such a group takes a name that no other group may have, and it appears in lists,
// metrics and the status of groups. The core reads these fields, and never changes them. `feature-rules.ts` names the whole group and its rules.

import type { SortedMap } from '../../../common/base/sorted-map.ts';
import type { ShareGroupMemberMetadataValue } from '../../../common/protocol/generated/record/share-group-member-metadata-value.ts';
import type { TopicPartitions } from './assignors/assignment.ts';
import type { Stored } from './consumer/consumer-records.ts';

export interface ShareMemberOutline {
  readonly memberId: string;
  readonly metadata: Readonly<ShareGroupMemberMetadataValue>;
  readonly current: { readonly assigned: TopicPartitions };
}

export interface ShareGroupOutline {
  readonly groupId: string;
  readonly epoch: number;
  readonly members: SortedMap<ShareMemberOutline>;
  /** Number of members per topic name. */
  readonly subscribers: SortedMap<number>;
  readonly topics: {
    /** The partitions for which the group has progress. That progress is not stored in the group coordinator. */
    readonly initialized: TopicPartitions;
    readonly initializing: TopicPartitions;
    readonly losses: ReadonlyMap<string, ReadonlyMap<number, unknown>>;
    readonly lastResetId?: string;
  };
}

/** The core stores and replays these records, and does not look into their values. */
export type ShareRecordOutline = Stored<`ShareGroup${string}`, { readonly groupId: string }, object>;

export const shareGroupState = ({ members }: ShareGroupOutline): 'Empty' | 'Stable' =>
  members.size === 0 ? 'Empty' : 'Stable';
