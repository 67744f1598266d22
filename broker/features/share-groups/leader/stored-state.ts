// Reads the state of a share partition from its share coordinator, for a load by the leader. If the group has no start offset
// yet, `share.auto.offset.reset` selects one.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { expiryTime, unknownTime } from '../../../../common/port/clock.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { AutoOffsetReset } from '../../../core/config/offset-reset.ts';
import {
  type ReadStateResult,
  type SharePartitionKey,
  type StateResult,
  stateFailure,
  uninitializedOffset,
} from '../rules/state/share-state.ts';
import { logHistoryField, lossEpochsField, reopenedField } from '../rules/state/state-tags.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { reopenedFrom } from '../../../host/replication/read/reopened-transactions.ts';
import { withTailsInElections } from '../../../host/replication/unproven-tail.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';

export interface StateRead {
  readonly key: SharePartitionKey;
  readonly leader: PartitionLeader;
  readonly reset: AutoOffsetReset;
  readonly isReadCommitted: boolean;
  /** True if a member waits for the state. Only then is a selected start offset stored: a description must not start the group. */
  readonly mayStart: boolean;
  /** Returns false when the leader no longer needs the state. Calls to the share coordinator are then not retried. */
  readonly isWanted: () => boolean;
}

export const isFenced = ({ errorCode: code }: StateResult): boolean =>
  code === errorCode.FENCED_LEADER_EPOCH || code === errorCode.FENCED_STATE_EPOCH;

export const notLeader: StateResult = { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: null };

/**
 * Maps an error of a state operation to one for clients. Clients treat most errors of the share coordinator as fatal, so expected
 * failures become errors that they retry.
 */
export function clientErrorOf(result: StateResult): StateResult {
  if (isFenced(result)) return notLeader;
  switch (result.errorCode) {
    case errorCode.INVALID_REQUEST:
    case errorCode.GROUP_ID_NOT_FOUND:
      return {
        errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION,
        errorMessage: 'The group has no state for this partition.',
      };
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.OFFSET_NOT_AVAILABLE:
    case errorCode.KAFKA_STORAGE_ERROR:
      return { errorCode: result.errorCode, errorMessage: result.errorMessage };
    default:
      return { errorCode: errorCode.UNKNOWN_SERVER_ERROR, errorMessage: result.errorMessage };
  }
}

async function startOffsetOf(
  { lookUps, clock }: ShareLeaderDependencies,
  { leader, reset }: StateRead,
): Promise<number | ReadStateResult> {
  if (reset.kind === 'earliest') return leader.stored.log.logStartOffset;
  // A new leader may know only a high watermark that is too low. The group would then start before the real end.
  if (!leader.knowsHighWatermark) return stateFailure(errorCode.OFFSET_NOT_AVAILABLE);
  const end = leader.highWatermark;
  if (reset.kind !== 'by_duration') return end;
  // A clock that is ahead would skip records.
  const now = expiryTime(clock);
  if (now === unknownTime) return stateFailure(errorCode.OFFSET_NOT_AVAILABLE);
  // `find` resolves to an error code if it fails. If no record is that new, the group starts at the end.
  const found = await lookUps.find(leader, Math.max(0, now - reset.durationMs), end);
  return typeof found === 'number' ? stateFailure(found) : (found?.offset ?? end);
}

/**
 * Returns the leader epochs of the log, always ending with that of this leader. The log's own list may lack it, because a failed
 * write removes an epoch that has no records.
 */
function historyOf(leader: PartitionLeader, lossEpochs: readonly number[]): EpochStart[] {
  const { leaderEpoch, unprovenTails } = leader;
  const { log } = leader.stored;
  const history = log.epochs.starts.filter(({ epoch }) => epoch <= leaderEpoch);
  if (history.at(-1)?.epoch !== leaderEpoch)
    history.push({ epoch: leaderEpoch, startOffset: log.logEndOffset });
  return unprovenTails.length === 0 ? history : withTailsInElections(history, unprovenTails, lossEpochs);
}

/** The state may come from another broker. The assertions of `DeliveryTracker` need offsets with which it can count exactly. */
const hasValidOffsets = ({ startOffset, stateBatches }: ReadStateResult): boolean =>
  startOffset >= uninitializedOffset &&
  startOffset < Number.MAX_SAFE_INTEGER &&
  stateBatches.every(({ lastOffset }) => lastOffset < Number.MAX_SAFE_INTEGER);

/** The coordinator compares the leader epochs of the log with the stored one, to find out whether the log was truncated. */
async function readForLog(
  { shareStates }: ShareLeaderDependencies,
  { key, leader, isReadCommitted, isWanted }: StateRead,
): Promise<ReadStateResult> {
  const { leaderEpoch } = leader;
  const lossEpochs = leader.losses.map((loss) => loss.leaderEpoch).filter((epoch) => epoch <= leaderEpoch);
  const tags = [logHistoryField.of(historyOf(leader, lossEpochs))];
  const read = (unknownTags: typeof tags): Promise<ReadStateResult> =>
    shareStates.read({ ...key, leaderEpoch, unknownTags }, isWanted);
  if (lossEpochs.length > 0) tags.push(lossEpochsField.of(lossEpochs));
  if (lossEpochs.length === 0 || !isReadCommitted) return read(tags);
  const first = await read([...tags, reopenedField.of({ cut: -1, from: -1 })]);
  if (first.errorCode !== errorCode.OFFSET_NOT_AVAILABLE) return first;
  const cut = first.startOffset;
  const from = Math.min(cut, await reopenedFrom(leader, cut));
  return read([...tags, reopenedField.of({ cut, from })]);
}

/**
 * Reads the state, which fences earlier leaders. The coordinator first drops the offsets that the log of this leader has lost.
 * `isPreview` is true if the start offset was selected here and not stored.
 */
export async function readStoredState(
  dependencies: ShareLeaderDependencies,
  read: StateRead,
): Promise<{ readonly stored: ReadStateResult; readonly isPreview: boolean }> {
  const { shareStates } = dependencies;
  const { key, leader, mayStart, isWanted } = read;
  const target = { ...key, leaderEpoch: leader.leaderEpoch };
  const stored = await readForLog(dependencies, read);
  if (stored.errorCode === errorCode.NONE && !hasValidOffsets(stored)) {
    const message = 'The stored state of the share partition has an offset that is out of range.';
    return { stored: stateFailure(errorCode.UNKNOWN_SERVER_ERROR, message), isPreview: false };
  }
  if (stored.errorCode !== errorCode.NONE || stored.startOffset !== uninitializedOffset)
    return { stored, isPreview: false };
  const startOffset = isWanted()
    ? await startOffsetOf(dependencies, read)
    : stateFailure(notLeader.errorCode);
  if (typeof startOffset !== 'number') return { stored: startOffset, isPreview: false };
  if (!mayStart) return { stored: { ...stored, startOffset }, isPreview: true };
  // The start offset is stored before any delivery. Otherwise the next leader could select a later one, and skip the records
  // between.
  const start = { stateEpoch: stored.stateEpoch, startOffset, deliveryCompleteCount: 0, stateBatches: [] };
  const written = await shareStates.write({ ...target, ...start }, isWanted);
  return { stored: { ...stored, ...written, startOffset }, isPreview: false };
}
