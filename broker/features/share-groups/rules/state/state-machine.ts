// The share coordinator of one partition of `__share_group_state`, as a replicated machine (`common/base/machine.ts`). For each
// of its share partitions, it stores the start offset, and the state and delivery count of later records.
//
// - Only `initialize` changes the state epoch, and only `read` raises the leader epoch.
// - The start offset falls only by `initialize`, or by the first `read` of a leader whose log was truncated (`read-adaptation.ts`).
// - Each successful operation except `readSummary` writes a record, even if nothing changes. A coordinator that was replaced
//   cannot commit that record, so it cannot confirm the operation from outdated state.
//
// A snapshot has tagged fields (`state-tags.ts`). `offsetsEpochField` is the leader epoch of the data partition in which
// the start offset was chosen. `initialOffsetField` is the start offset with which the state epoch began.

import { assert } from '../../../../../common/base/assert.ts';
import type { Offset, TopicId, WallMs } from '../../../../../common/base/brand.ts';
import type { Decision, ReplicatedMachine } from '../../../../../common/base/machine.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { ShareSnapshotValue } from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import type { ShareUpdateValue } from '../../../../../common/protocol/generated/record/share-update-value.ts';
import {
  coordinatorKeyOf,
  type DeleteStateCommand,
  deliveryState,
  type InitializeStateCommand,
  type ReadStateCommand,
  type ReadStateResult,
  type SharePartitionKey,
  stateFailure,
  type StateOperations,
  type StateResult,
  type StateSummary,
  uninitializedOffset,
  type WriteStateCommand,
} from './share-state.ts';
import { mergeBatches, withoutFinished } from './state-batches.ts';
import { assertAllowedChange, assertFinishedUntouched } from './state-invariants.ts';
import type { StateRecord } from './state-records.ts';
import { deletedEpochField, initialOffsetField, offsetsEpochField } from './state-tags.ts';
import { commandProblem } from './state-validation.ts';
import { adaptedToLog } from './read-adaptation.ts';
import { noResize, type Resize } from '../../../../budget/sized-map.ts';

export type StateCommands = StateOperations & {
  /**
   * Writes a new snapshot of each share partition, so that older records can be pruned. A partition that no longer exists gets a
   * tombstone.
   */
  readonly rewrite: { readonly command: readonly SharePartitionKey[]; readonly response: null };
  /**
   * Returns the offset of the oldest current snapshot: a load needs no record below it. The command is the log end offset, which
   * is the result if there is no state.
   */
  readonly firstNeeded: { readonly command: Offset; readonly response: Offset };
  /** `CoordinatorShard` requires this command for deadlines. Share state has none, so it does nothing. */
  readonly expire: { readonly command: undefined; readonly response: undefined };
};

export interface StateMachineConfig {
  readonly updatesPerSnapshot: number;
  /** The leader epoch in the metadata; undefined if the partition does not exist. */
  readonly leaderEpochOf: (topicId: TopicId, partition: number) => number | undefined;
}

interface Entry {
  readonly key: SharePartitionKey;
  /** The last snapshot is at this offset of the log, or shortly after it. */
  readonly snapshotOffset: Offset;
  state: ShareSnapshotValue;
  /** Number of update records since the last snapshot. */
  updates: number;
}

/** Estimates the memory. */
const bytesOf = (entry: Entry | undefined): number =>
  entry === undefined ? 0 : 1_000 + 2 * entry.key.groupId.length + 70 * entry.state.stateBatches.length;

type Decided<Response> = Decision<StateRecord, Response>;
type Change = Partial<Omit<ShareUpdateValue, 'snapshotEpoch'>>;

const success: StateResult = { errorCode: errorCode.NONE, errorMessage: null };

/** The operations whose success is confirmed by the commit of a record. */
const confirmedOperations: ReadonlySet<keyof StateCommands> = new Set([
  'initialize',
  'read',
  'write',
  'delete',
]);

const refusal = (code: number, message?: string): Decided<ReadStateResult & StateSummary> => ({
  records: [],
  response: stateFailure(code, message),
});

const uninitialized = (operation: string): Decided<ReadStateResult> =>
  refusal(errorCode.INVALID_REQUEST, `${operation} operation on uninitialized share partition not allowed.`);

const snapshotOf = (
  { groupId, topicId, partition }: SharePartitionKey,
  value: ShareSnapshotValue | null,
): StateRecord => ({
  type: 'snapshot',
  key: { groupId, topicId, partition },
  value,
});

function updated(state: ShareSnapshotValue, update: ShareUpdateValue): ShareSnapshotValue {
  const startOffset = update.startOffset === -1 ? state.startOffset : update.startOffset;
  return {
    ...state,
    leaderEpoch: update.leaderEpoch === -1 ? state.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: mergeBatches(state.stateBatches, update.stateBatches, startOffset),
  };
}

/**
 * Returns the `deliveryCompleteCount` after a write. The count is relative to the start offset, so a write with a higher start
 * offset replaces it. A late write with a lower one is ignored. Otherwise the count only grows.
 */
function completeCountAfter(
  state: ShareSnapshotValue,
  { startOffset, deliveryCompleteCount }: WriteStateCommand,
): number {
  if (startOffset > state.startOffset) return deliveryCompleteCount;
  const isLate = startOffset !== -1 && startOffset < state.startOffset;
  return isLate ? state.deliveryCompleteCount : Math.max(state.deliveryCompleteCount, deliveryCompleteCount);
}

export class ShareStateMachine implements ReplicatedMachine<StateCommands, StateRecord> {
  readonly #config: StateMachineConfig;
  readonly #resize: Resize;
  /** The share partitions by coordinator key. `firstNeeded` relies on their order: the one with the oldest snapshot is first. */
  readonly #entries = new Map<string, Entry>();

  readonly #deciders: {
    readonly [Name in keyof StateCommands]: (
      command: StateCommands[Name]['command'],
      now: WallMs,
    ) => Decided<StateCommands[Name]['response']>;
  } = {
    initialize: (command, now) => this.#invalid(command) ?? this.#initialize(command, now),
    read: (command, now) => this.#invalid(command) ?? this.#read(command, now),
    write: (command, now) => this.#invalid(command) ?? this.#write(command, now),
    delete: (command) => this.#invalid(command) ?? this.#delete(command),
    readSummary: ({ groupId, topicId, partition }) => {
      const key = { groupId, topicId, partition };
      return this.#invalid(key) ?? { records: [], response: this.#summary(key) };
    },
    rewrite: (keys, now) => ({ records: keys.flatMap((key) => this.#rewritten(key, now)), response: null }),
    firstNeeded: (end) => ({
      records: [],
      response: this.#entries.values().next().value?.snapshotOffset ?? end,
    }),
    expire: () => ({ records: [], response: undefined }),
  };

  constructor(config: StateMachineConfig, resize: Resize = noResize) {
    this.#resize = resize;
    this.#config = config;
  }

  /** Number of share partitions. */
  get size(): number {
    return this.#entries.size;
  }

  keys(): SharePartitionKey[] {
    return Array.from(this.#entries.values(), ({ key }) => key);
  }

  /** The share partitions with records that wait for their dead letters. */
  archiving(): SharePartitionKey[] {
    return [...this.#entries.values()]
      .filter(({ state }) =>
        state.stateBatches.some((batch) => batch.deliveryState === deliveryState.archiving),
      )
      .map(({ key }) => key);
  }

  /** False if the topic was deleted, or a fold has removed the partition. */
  exists({ topicId, partition }: SharePartitionKey): boolean {
    return this.#config.leaderEpochOf(topicId, partition) !== undefined;
  }

  decide<Name extends keyof StateCommands>(
    name: Name,
    command: StateCommands[Name]['command'],
    now: WallMs,
  ): Decided<StateCommands[Name]['response']> {
    const decision = this.#deciders[name](command, now);
    for (const record of decision.records) {
      const before = this.#entries.get(coordinatorKeyOf(record.key))?.state;
      if (before !== undefined) assertAllowedChange(name, before, record);
    }
    if (confirmedOperations.has(name) && (decision.response as StateResult).errorCode === errorCode.NONE)
      assert(decision.records.length > 0, 'an operation on share state succeeds without a record');
    return decision;
  }

  #invalid(command: SharePartitionKey): Decided<ReadStateResult & StateSummary> | undefined {
    const problem = commandProblem(command);
    if (problem !== undefined) return refusal(errorCode.INVALID_REQUEST, problem);
    return this.exists(command) ? undefined : refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  #initialize(command: InitializeStateCommand, now: WallMs): Decided<StateResult> {
    const { topicId, partition, stateEpoch, startOffset } = command;
    const entry = this.#entries.get(coordinatorKeyOf(command));
    const before = entry?.state;
    const currentEpoch = this.#config.leaderEpochOf(topicId, partition)!;
    let leaderEpoch = before?.leaderEpoch ?? 0;
    if (before !== undefined && stateEpoch < before.stateEpoch) return refusal(errorCode.FENCED_STATE_EPOCH);
    if (before?.stateEpoch === stateEpoch) {
      // A repeated request must not drop what the leader has written since the first one.
      const isRepeat = [
        before.startOffset,
        initialOffsetField.in(command, before),
        uninitializedOffset,
      ].includes(startOffset);
      if (isRepeat) return { records: [this.#recordOf(entry!, {}, now)], response: success };
    } else {
      // A partition that a fold has removed may return with lower leader epochs. The new state epoch fences all earlier leaders.
      leaderEpoch = Math.min(leaderEpoch, currentEpoch);
    }
    const state = {
      snapshotEpoch: (before?.snapshotEpoch ?? -1) + 1,
      stateEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount: startOffset === uninitializedOffset ? -1 : 0,
      createTimestamp: now,
      writeTimestamp: now,
      stateBatches: [],
      unknownTags: [
        offsetsEpochField.of(command, stateEpoch, currentEpoch),
        initialOffsetField.of(command, stateEpoch, startOffset),
      ],
    };
    return { records: [snapshotOf(command, state)], response: success };
  }

  /** Refuses a deletion that is older than the state: a delayed request may arrive after the group has begun to use the partition again. */
  #delete(command: DeleteStateCommand): Decided<StateResult> {
    const entry = this.#entries.get(coordinatorKeyOf(command));
    // The field has the group epoch at the time of the deletion. A request without it deletes any state.
    const deletedEpoch = deletedEpochField.in(command) ?? Infinity;
    if (entry !== undefined && entry.state.stateEpoch > deletedEpoch)
      return refusal(errorCode.FENCED_STATE_EPOCH);
    return { records: [snapshotOf(command, null)], response: success };
  }

  #read(command: ReadStateCommand, now: WallMs): Decided<ReadStateResult> {
    const entry = this.#entries.get(coordinatorKeyOf(command));
    if (entry === undefined) return uninitialized('Read');
    if (command.leaderEpoch < entry.state.leaderEpoch) return refusal(errorCode.FENCED_LEADER_EPOCH);
    const adapted = adaptedToLog(entry.state, command, now);
    if (adapted.kind === 'ask-leader') {
      const response = { ...stateFailure(errorCode.OFFSET_NOT_AVAILABLE), startOffset: adapted.cut };
      return { records: [], response };
    }
    const { stateEpoch, startOffset, stateBatches } =
      adapted.kind === 'snapshot' ? adapted.state : entry.state;
    const record =
      adapted.kind === 'unchanged'
        ? this.#recordOf(entry, { leaderEpoch: command.leaderEpoch }, now)
        : snapshotOf(command, adapted.state);
    assert(record.value?.leaderEpoch === command.leaderEpoch, 'a read does not fence earlier leaders');
    return { records: [record], response: { ...success, stateEpoch, startOffset, stateBatches } };
  }

  #write(command: WriteStateCommand, now: WallMs): Decided<StateResult> {
    const entry = this.#entries.get(coordinatorKeyOf(command));
    if (entry === undefined) return uninitialized('Write');
    const { state } = entry;
    if (command.leaderEpoch < state.leaderEpoch) return refusal(errorCode.FENCED_LEADER_EPOCH);
    if (command.stateEpoch < state.stateEpoch) return refusal(errorCode.FENCED_STATE_EPOCH);
    const startOffset = Math.max(command.startOffset, state.startOffset);
    const change = {
      startOffset,
      deliveryCompleteCount: completeCountAfter(state, command),
      stateBatches: withoutFinished(mergeBatches([], command.stateBatches, startOffset), state.stateBatches),
    };
    assertFinishedUntouched(change.stateBatches, state.stateBatches);
    return { records: [this.#recordOf(entry, change, now)], response: success };
  }

  #summary(key: SharePartitionKey): StateSummary {
    const state = this.#entries.get(coordinatorKeyOf(key))?.state;
    const {
      stateEpoch = 0,
      leaderEpoch = 0,
      startOffset = uninitializedOffset,
      deliveryCompleteCount = -1,
    } = state ?? {};
    return { ...success, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };
  }

  /** Returns the record that stores a change: an update, or a full snapshot after `updatesPerSnapshot` updates. */
  #recordOf({ key, state, updates }: Entry, change: Change, now: WallMs): StateRecord {
    const { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state;
    const value = {
      snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: [],
      ...change,
    };
    if (updates < this.#config.updatesPerSnapshot) return { type: 'update', key, value };
    return snapshotOf(key, {
      ...updated(state, value),
      snapshotEpoch: snapshotEpoch + 1,
      createTimestamp: now,
      writeTimestamp: now,
    });
  }

  #rewritten(key: SharePartitionKey, now: WallMs): StateRecord[] {
    const state = this.#entries.get(coordinatorKeyOf(key))?.state;
    if (state === undefined) return [];
    if (!this.exists(key)) return [snapshotOf(key, null)];
    return [snapshotOf(key, { ...state, snapshotEpoch: state.snapshotEpoch + 1, writeTimestamp: now })];
  }

  apply(record: StateRecord, offset: Offset): void {
    const name = coordinatorKeyOf(record.key);
    const before = bytesOf(this.#entries.get(name));
    this.#apply(name, record, offset);
    this.#resize(name, bytesOf(this.#entries.get(name)) - before);
  }

  #apply(name: string, { type, key, value }: StateRecord, offset: Offset): void {
    if (type === 'snapshot') {
      this.#entries.delete(name);
      if (value === null) return;
      const state = { ...value, stateBatches: mergeBatches([], value.stateBatches, value.startOffset) };
      this.#entries.set(name, { key, snapshotOffset: offset, state, updates: 0 });
      return;
    }
    const entry = this.#entries.get(name);
    // The snapshot before this update was pruned. A later snapshot or tombstone follows in the log, so the update is not needed.
    if (entry === undefined) return;
    entry.state = updated(entry.state, value);
    entry.updates++;
  }

  /** Returns the records from which a replay rebuilds the whole machine. */
  snapshot(): StateRecord[] {
    return Array.from(this.#entries.values(), ({ key, state }) => snapshotOf(key, state));
  }

  nextDeadline(): undefined {
    return undefined;
  }

  shiftDeadlines(): void {
    // Share state has no deadlines.
  }
}
