// Decides how the read of a partition leader changes the stored state. A leader of Caudal describes its log in tagged fields of the read
// (`state-tags.ts`). The state then drops the offsets that this log has lost (`log-cut.ts`), and stores what the next comparison needs.

import type { WallMs } from '../../../../../common/base/brand.ts';
import type { ShareSnapshotValue } from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import { lastCutOf, lossCutOf, progressAfterCut, type LastCut, type LogWithLosses } from './log-cut.ts';
import type { ReadStateCommand, SharePartitionKey } from './share-state.ts';
import {
  epochBeforeCutField,
  lastCutField,
  logHistoryField,
  lossEpochsField,
  offsetsEpochField,
  reopenedField,
} from './state-tags.ts';
import type { UnknownTag } from '../../../../../common/protocol/reader.ts';

export type ReadAdaptation =
  /** Only the leader epoch changes, so an update record is enough. */
  | { readonly kind: 'unchanged' }
  /** The leader must read again, and tell which transactions are open at `cut`. */
  | { readonly kind: 'ask-leader'; readonly cut: number }
  /** The progress falls, or tagged fields change. Only a snapshot can store that. */
  | { readonly kind: 'snapshot'; readonly state: ShareSnapshotValue };

const unchanged: ReadAdaptation = { kind: 'unchanged' };

export function adaptedToLog(
  state: ShareSnapshotValue,
  command: ReadStateCommand,
  now: WallMs,
): ReadAdaptation {
  const history = logHistoryField.in(command);
  // Without the leader epochs of the log, no cut can be found.
  if (history === undefined) return unchanged;
  const { leaderEpoch } = command;
  const log = { history, lossEpochs: lossEpochsField.in(command) ?? [] };
  const next = { ...state, leaderEpoch, snapshotEpoch: state.snapshotEpoch + 1, writeTimestamp: now };
  const lastCut = storedCut(state, command);
  // Retention moves the first offset of an epoch. So a cut that the state has stored since the last loss stays.
  const knowsLastCut = lastCut !== undefined && state.leaderEpoch >= (log.lossEpochs.at(-1) ?? -1);
  const cutFields = knowsLastCut ? [] : fieldsOfLastCut(log, command, state.stateEpoch);

  const offsetsEpoch = offsetsEpochField.in(command, state);
  // Apache Kafka and older releases do not write `offsetsEpochField`. Their reset sets a start offset in the present log, but keeps the
  // stored leader epoch, which may be much older. A comparison with that epoch could mistake the reset for a cut. So this read only adds
  // the field, and drops nothing.
  if (offsetsEpoch === undefined)
    return snapshotWith(next, [offsetsEpochField.of(command, state.stateEpoch, leaderEpoch), ...cutFields]);

  const stateHistory = { offsetsEpoch, lastCut };
  // Only a group with read_committed sends this field.
  const reopened = reopenedField.in(command);
  const cut = reopened && lossCutOf(state, stateHistory, log);
  let reopenedOffset = Infinity;
  if (cut !== undefined) {
    if (reopened?.cut !== cut) return { kind: 'ask-leader', cut };
    reopenedOffset = Math.max(0, reopened.from);
  }
  const progress = progressAfterCut(state, stateHistory, log, reopenedOffset);
  if (progress === undefined && cutFields.length === 0) return unchanged;
  return snapshotWith({ ...next, ...progress }, cutFields);
}

function storedCut(state: ShareSnapshotValue, key: SharePartitionKey): LastCut | undefined {
  const offset = lastCutField.in(key, state);
  return offset === undefined ? undefined : { offset, epochBefore: epochBeforeCutField.in(key, state) ?? -1 };
}

function fieldsOfLastCut(log: LogWithLosses, key: SharePartitionKey, stateEpoch: number): UnknownTag[] {
  const cut = lastCutOf(log);
  if (cut === undefined) return [];
  return [
    lastCutField.of(key, stateEpoch, cut.offset),
    epochBeforeCutField.of(key, stateEpoch, cut.epochBefore),
  ];
}

/** Each of `fields` replaces the field of the state that has the same tag. */
function snapshotWith(state: ShareSnapshotValue, fields: readonly UnknownTag[]): ReadAdaptation {
  if (fields.length === 0) return { kind: 'snapshot', state };
  const others = (state.unknownTags ?? []).filter(({ tag }) => fields.every((field) => field.tag !== tag));
  const unknownTags = [...others, ...fields].sort((left, right) => left.tag - right.tag);
  return { kind: 'snapshot', state: { ...state, unknownTags } };
}
