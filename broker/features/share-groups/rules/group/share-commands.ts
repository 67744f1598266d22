// All that share groups add to the machine of the group coordinator: their own commands, and their part in the commands for all groups.

import type { TopicId } from '../../../../../common/base/brand.ts';
import type { ShareGroupDescribeResponseGroup } from '../../../../../common/protocol/generated/share-group-describe.ts';
import type { ShareGroupHeartbeatResponse } from '../../../../../common/protocol/generated/share-group-heartbeat.ts';
import type { TopicPartitions } from '../../../../core/group/assignors/assignment.ts';
import { answered } from '../../../../core/group/group-decision.ts';
import type { GroupRefusal } from '../../../../core/group/consumer/group-refusal.ts';
import { decideDescribeShare } from './share-describe.ts';
import {
  rememberDeletion,
  type ShareGroup,
  shareRecordsOf,
  withShareRecord,
  type ShareView,
} from './share-group.ts';
import { decideShareHeartbeat, type ShareHeartbeatCommand } from './share-heartbeat.ts';
import { decideShareLosses, type ShareLossesCommand } from './share-losses.ts';
import {
  decideDeleteShares,
  decideResetShares,
  type DeleteSharesCommand,
  type ResetSharesCommand,
} from './share-offsets.ts';
import { isShareRecord, type ShareRecord, shareRecordSchemas } from './share-records.ts';
import {
  decideStateWork,
  decideStateWorkDone,
  followTopics,
  type StateWork,
  type StateWorkDone,
  shareGroupDeletion,
} from './share-state-work.ts';
import type { GroupHandlers, GroupKind } from '../../../../core/group/group-kind.ts';
import { type ShareReader, shareReaders } from './share-readers.ts';
import { shareSettingsOf } from '../share-settings.ts';
import { decideShareExpiry, shareGroupLoaded } from './share-expiry.ts';
import { ShareDraft } from './share-draft.ts';

/** A command that is a string is the id of a group. Only `shareReaders` takes the name of a topic. */
export type ShareGroupCommands = {
  shareHeartbeat: { command: ShareHeartbeatCommand; response: ShareGroupHeartbeatResponse };
  describeShare: { command: string; response: ShareGroupDescribeResponseGroup };
  shareWork: { command: string; response: StateWork };
  shareWorkDone: { command: StateWorkDone; response: void };
  resetShares: { command: ResetSharesCommand; response: number | GroupRefusal };
  lastShareReset: { command: string; response: string | null };
  deleteShares: { command: DeleteSharesCommand; response: ReadonlySet<TopicId> | GroupRefusal };
  sharePartitions: { command: string; response: TopicPartitions };
  shareReaders: { command: string; response: readonly ShareReader[] };
  shareLosses: { command: ShareLossesCommand; response: void };
};

export const shareHandlers: GroupHandlers<ShareGroupCommands, ShareView> = {
  shareHeartbeat: decideShareHeartbeat,
  describeShare: decideDescribeShare,
  shareWork: decideStateWork,
  shareWorkDone: decideStateWorkDone,
  resetShares: decideResetShares,
  lastShareReset: (view, groupId) => answered(view.shares.get(groupId)?.topics.lastResetId ?? null),
  deleteShares: decideDeleteShares,
  sharePartitions: (view, groupId) => answered(view.shares.get(groupId)?.topics.initialized ?? new Map()),
  shareReaders: (view, topic, now) => answered(shareReaders(view, topic, now)),
  shareLosses: decideShareLosses,
};

export const shareKind: GroupKind<ShareGroup> = {
  recordSchemas: shareRecordSchemas,
  isRecord: isShareRecord,
  // Only these rules and `shareRecordSchemas` make such records.
  withRecord: (before, record) => withShareRecord(before, record as ShareRecord),
  recordsOf: shareRecordsOf,
  rememberDeletion,
  settingsOf: shareSettingsOf,
  resume: shareGroupLoaded,
  expire: decideShareExpiry,
  rebalance(view, group, now) {
    const draft = new ShareDraft(view, group, now);
    draft.raiseEpoch();
    return draft.decision(undefined).records;
  },
  delete: (view, group, now) => shareGroupDeletion(new ShareDraft(view, group, now)),
  followTopics,
};
