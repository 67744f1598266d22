// The interfaces by which a feature adds commands, or a kind of group, to the group machine. `feature-rules.ts` names their implementations.

import type { WallMs } from '../../../common/base/brand.ts';
import type { AnnounceChangesRequestGrowth } from '../../../common/protocol/generated/announce-changes.ts';
import type { BrokerConfig } from '../config/config-tables.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { RecordSchemas } from './consumer/consumer-records.ts';
import type { ConsumerGroupSettings } from './group-config.ts';
import type { GroupDecision } from './group-decision.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupView } from './group-view.ts';
import type { ShareGroupOutline, ShareRecordOutline } from './share-outline.ts';

/** One decision for each command. */
export type GroupHandlers<Commands extends Record<string, { command: unknown; response: unknown }>, View> = {
  readonly [Name in keyof Commands]: (
    view: View,
    command: Commands[Name]['command'],
    now: WallMs,
  ) => GroupDecision<Commands[Name]['response']>;
};

export interface GroupDeletion {
  /** False if the records only request the deletion of the group's progress. The group itself is deleted by a later attempt. */
  readonly isDone: boolean;
  readonly records: readonly GroupRecord[];
}

/** The records of a kind of group, and its part in the commands that concern all groups. */
export interface GroupKind<Group extends ShareGroupOutline> {
  /** By the type of the record. */
  readonly recordSchemas: Readonly<Record<string, RecordSchemas>>;
  isRecord(record: GroupRecord): record is ShareRecordOutline;
  /** Returns the group after the record, or undefined if the group does not exist then. */
  withRecord(before: Group | undefined, record: ShareRecordOutline): Group | undefined;
  /** Returns the records from which a replay rebuilds the group. */
  recordsOf(group: Group): readonly ShareRecordOutline[];
  /** Updates `GroupView.deletedShares`. */
  rememberDeletion(epochs: Map<string, number>, group: Group): void;
  settingsOf(config: BrokerConfig, image: MetadataImage, groupId: string): ConsumerGroupSettings;

  /** The coordinator has replayed its log. */
  resume(view: GroupView<Group>, group: Group, now: WallMs): GroupDecision<void>;
  /** A deadline of the group is due. */
  expire(view: GroupView<Group>, group: Group, now: WallMs): GroupDecision<void>;
  /** An administrator requests a rebalance. The group has members. */
  rebalance(view: GroupView<Group>, group: Group, now: WallMs): readonly GroupRecord[];
  /** The group has no members. */
  delete(view: GroupView<Group>, group: Group, now: WallMs): GroupDeletion;
  /** Updates all groups of the kind after topics were deleted, or have lost or gained partitions. */
  followTopics(
    view: GroupView<Group>,
    now: WallMs,
    growths?: readonly AnnounceChangesRequestGrowth[],
  ): readonly GroupRecord[];
}
