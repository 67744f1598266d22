/** Stories that reach the assertions of the pure code of share groups. They check nothing themselves. */
import {
  type AcknowledgeType,
  acknowledgeTypes,
} from '../../../../broker/features/share-groups/rules/partition/acknowledgements.ts';
import { Claim } from '../../../../broker/features/share-groups/rules/partition/claim.ts';
import {
  type DeliverySettings,
  DeliveryTracker,
} from '../../../../broker/features/share-groups/rules/partition/delivery-tracker.ts';
import {
  deliveryState,
  type StateBatch,
} from '../../../../broker/features/share-groups/rules/state/share-state.ts';
import {
  type StateCommands,
  ShareStateMachine,
} from '../../../../broker/features/share-groups/rules/state/state-machine.ts';
import { offset, type TopicId, wallMs } from '../../../../common/base/brand.ts';

const settings: DeliverySettings = {
  recordLockDurationMs: 1_000,
  deliveryCountLimit: 5,
  partitionMaxRecordLocks: 10,
  renewAcknowledgeEnable: true,
  deadLetters: undefined,
  backoffMs: 0,
  backoffMaxMs: 0,
  ordering: 'none',
};

/** Two members share a batch that has more records than the lock limit allows. */
export function trackerStory(): void {
  const counts = { gap: 0, accept: 0, release: 0, reject: 0, renew: 0, expired: 0 };
  const tracker = new DeliveryTracker({ startOffset: 0, stateBatches: [] }, settings, counts, 0);
  const fetch = (owner: string, recordsMax: number): boolean =>
    tracker.acquire(new Claim({ owner, members: 1, recordsMax, isExact: true }), { first: 0, end: 20 }, 0);
  const acknowledge = (owner: string, at: number, type: AcknowledgeType): unknown =>
    tracker.acknowledge(
      owner,
      [{ firstOffset: at, lastOffset: at, acknowledgeTypes: [acknowledgeTypes.indexOf(type)] }],
      0,
    );
  fetch('ada', 5);
  acknowledge('bob', 0, 'accept');
  acknowledge('ada', 1, 'accept');
  acknowledge('ada', 3, 'release');
  fetch('bob', 20);
  tracker.beginWrite();
}

const batchAt = (at: number, state: number, deliveryCount: number): StateBatch => ({
  firstOffset: at,
  lastOffset: at,
  deliveryState: state,
  deliveryCount,
});

/** A leader writes its progress. Then late copies of a write, a read and an initialization arrive. */
export function stateStory(): void {
  const machine = new ShareStateMachine({ updatesPerSnapshot: 3, leaderEpochOf: () => 9 });
  const key = { groupId: 'workers', topicId: 'AAAAAAAAAAAAAAAAAAAABQ' as TopicId, partition: 0 };
  const ask = <Name extends keyof StateCommands>(
    name: Name,
    command: StateCommands[Name]['command'],
  ): void => {
    for (const record of machine.decide(name, command, wallMs(0)).records) machine.apply(record, offset(0));
  };
  const write = (startOffset: number, stateBatches: readonly StateBatch[]): void =>
    ask('write', {
      ...key,
      stateEpoch: 3,
      leaderEpoch: 6,
      startOffset,
      deliveryCompleteCount: 0,
      stateBatches,
    });
  ask('initialize', { ...key, stateEpoch: 3, startOffset: 0 });
  ask('read', { ...key, leaderEpoch: 5 });
  write(2, [batchAt(2, deliveryState.available, 2), batchAt(3, deliveryState.acknowledged, 1)]);
  write(0, [batchAt(2, deliveryState.available, 1), batchAt(3, deliveryState.available, 2)]);
  ask('read', { ...key, leaderEpoch: 4 });
  ask('initialize', { ...key, stateEpoch: 2, startOffset: 0 });
  ask('rewrite', [key]);
}
