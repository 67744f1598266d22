// Tells which offsets of an object the log of a leader has. An object with such offsets must not be deleted.

import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import type { RemoteObject } from './rules/object-key.ts';
import { type ValidOffsets, validOffsets } from './rules/valid-offsets.ts';

/** The leader epochs of the log at this moment. They end with the epoch of this leader. */
export function leaderHistory({ stored: { log }, leaderEpoch }: PartitionLeader): EpochStart[] {
  const history = [...log.epochs.starts];
  // A failed write removes an epoch without records from the log. The objects of the previous epoch must still count as
  // invalid from the log end on.
  if (history.at(-1)?.epoch !== leaderEpoch)
    history.push({ epoch: leaderEpoch, startOffset: log.logEndOffset });
  return history;
}

/** Returns the offsets of an object that the log has. The leader epoch must not have ended. */
export const offsetsInLog = (leader: PartitionLeader, object: RemoteObject): ValidOffsets | undefined =>
  validOffsets(object, leaderHistory(leader), leader.stored.log.logStartOffset);
