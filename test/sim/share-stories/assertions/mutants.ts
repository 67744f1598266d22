/** Bugs that an assertion of the product must find. Those for the checks of the simulation are in `test/sim/product/queue-bugs.ts`. */
import type { PlantedBug } from '../../../support/mutation/planted-bug.ts';

const tracker = 'broker/features/share-groups/rules/partition/delivery-tracker.ts';
const stateMachine = 'broker/features/share-groups/rules/state/state-machine.ts';

const trackerBugs: readonly PlantedBug[] = [
  {
    name: 'a fetch locks records that another member holds',
    file: tracker,
    find: 'this.#ranges.between(first, known).filter(isReady)',
    replace: 'this.#ranges.between(first, known)',
    expects: /a record that is not ready was acquired/,
  },
  {
    name: 'a fetch takes the gaps between unfinished records for new records',
    file: tracker,
    find: 'this.#ranges.between(first, known).filter(isReady)',
    replace:
      'this.#ranges.all.flatMap(({ end }, at, all) => (all[at + 1]?.first > end ? [undelivered(end, all[at + 1].first)] : []))',
    expects: /a finished record was acquired/,
  },
  {
    name: 'an acknowledgement is applied despite its refusal',
    file: tracker,
    find: 'if (refusal !== undefined) return refusal;',
    replace: ';',
    expects: /acknowledged a record without its lock/,
  },
  {
    name: 'a fetch passes the first new offset',
    file: tracker,
    find: 'const first = this.#endOffset;',
    replace: 'const first = this.#endOffset + 1;',
    expects: /admitted out of order/,
  },
  {
    name: 'an accepted record frees its place under the lock limit before its commit',
    file: tracker,
    find: 'this.#settings.partitionMaxRecordLocks - this.#trackedCount',
    replace: 'this.#settings.partitionMaxRecordLocks - this.#ranges.size',
    expects: /admitted beyond the lock limit/,
  },
  {
    name: 'an accepted record is dropped without a state for the next write',
    file: tracker,
    find: 'return this.#finished(part, deliveryState.acknowledged);',
    replace: 'return undefined;',
    expects: /passed without a final state/,
  },
];

const stateBugs: readonly PlantedBug[] = [
  {
    name: 'the lower delivery count wins a merge',
    file: 'broker/features/share-groups/rules/state/state-batches.ts',
    find: 'batch.deliveryCount * 256 + batch.deliveryState',
    replace: 'batch.deliveryState * 256 - batch.deliveryCount',
    expects: /a merge lowers a delivery count/,
  },
  {
    name: 'a late write replaces an acknowledgement',
    file: 'broker/features/share-groups/rules/state/state-batches.ts',
    find: 'stored.filter(isFinished)',
    replace: '[]',
    expects: /a write changes a finished record/,
  },
  {
    name: 'a late write lowers the start offset',
    file: stateMachine,
    find: 'Math.max(command.startOffset, state.startOffset)',
    replace: 'command.startOffset',
    expects: /the stored start offset falls/,
  },
  {
    name: 'a read does not store its leader epoch',
    file: stateMachine,
    find: '{ leaderEpoch: command.leaderEpoch }',
    replace: '{}',
    expects: /a read does not fence earlier leaders/,
  },
  {
    name: 'the read of a former leader is accepted',
    file: stateMachine,
    find: 'command.leaderEpoch < entry.state.leaderEpoch',
    replace: 'false',
    expects: /the stored leader epoch falls/,
  },
  {
    name: 'a write stores its leader epoch',
    file: stateMachine,
    find: 'const change = {',
    replace: 'const change = { leaderEpoch: command.leaderEpoch,',
    expects: /only a read raises the leader epoch/,
  },
  {
    name: 'a late initialization is accepted',
    file: stateMachine,
    find: 'stateEpoch < before.stateEpoch',
    replace: 'false',
    expects: /the stored state epoch falls/,
  },
  {
    name: 'a new snapshot raises the state epoch in place of the snapshot epoch',
    file: stateMachine,
    find: '{ ...state, snapshotEpoch: state.snapshotEpoch + 1,',
    replace: '{ ...state, stateEpoch: state.stateEpoch + 1,',
    expects: /only an initialization changes the state epoch/,
  },
  {
    name: 'a write succeeds without a record',
    file: stateMachine,
    find: '[this.#recordOf(entry, change, now)]',
    replace: '[]',
    expects: /succeeds without a record/,
  },
];

const brokerBugs: readonly PlantedBug[] = [
  {
    name: 'a fetch locks the offset after the last batch',
    file: 'broker/features/share-groups/leader/delivery-driver.ts',
    find: 'this.tracker.acquire(claim, batch, now)',
    replace: 'this.tracker.acquire(claim, { ...batch, end: batch.end + 1 }, now)',
    expects: /beyond the readable end/,
  },
  {
    name: 'each new member loads the state again',
    file: 'broker/features/share-groups/leader/share-partition-leader.ts',
    find: 'this.#driver === undefined && this.error === undefined',
    replace: 'this.error === undefined',
    expects: /a share partition is loaded twice/,
  },
  {
    name: 'a partition is assigned before its state is initialized',
    file: 'broker/features/share-groups/rules/group/share-assignment.ts',
    find: 'assignSimple(members, group.topics.initialized)',
    replace: 'assignSimple(members, group.topics.initializing)',
    expects: /a partition without state is assigned/,
  },
  {
    name: 'a group keeps its epoch when a member joins',
    file: 'broker/features/share-groups/rules/group/share-draft.ts',
    find: 'this.group.epoch + 1',
    replace: 'this.group.epoch',
    expects: /the epoch of a share group does not rise/,
  },
  {
    name: 'the offsets of a group with members can be deleted',
    file: 'broker/features/share-groups/rules/group/share-offsets.ts',
    find: 'ifEmpty(shareDraftOf(view, groupId, now))',
    replace: 'shareDraftOf(view, groupId, now)',
    expects: /with members is deleted/,
  },
  {
    name: 'a job does not wait for the previous job of its group',
    file: 'broker/features/share-groups/group/state-worker.ts',
    find: 'this.#jobs.get(groupId) ?? Promise.resolve()',
    replace: 'Promise.resolve()',
    expects: /two jobs of a share group run at once/,
  },
];

export const mutants: readonly PlantedBug[] = [
  ...trackerBugs.map((bug) => ({ ...bug, words: ['tracker'] })),
  ...stateBugs.map((bug) => ({ ...bug, words: ['state'] })),
  ...brokerBugs.map((bug) => ({ ...bug, words: ['brokers'] })),
];
