// Answers a consumer that has read a mirrored partition in the source cluster, and continues here. It checks its position with the leader
// epoch of its last record (KIP-320). The copies have local epochs, which are all higher. By the usual rule, its epoch would end at the log
// start, and it would read everything again. So each epoch of the source cluster ends where the copied records end.

import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import type { LogReset } from '../../../../core/partition/reset-marker.ts';

export interface MirroredLogFacts {
  readonly epochs: readonly EpochStart[];
  readonly logEndOffset: number;
  readonly reset: LogReset | undefined;
  /** The state of the partition in the metadata. Undefined without a mirror, and after its deletion. */
  readonly mirrored:
    | {
        readonly firstLeaderEpoch: number;
        readonly resetOffset: number;
        readonly formerLeaderEpoch?: number;
        readonly cuts?: readonly { readonly offset: number; readonly leaderEpoch: number }[];
      }
    | undefined;
}

/** Returns the end offset of an epoch of the source cluster. Undefined for other epochs. */
export function sourceEpochEnd(log: MirroredLogFacts, epoch: number): number | undefined {
  const { epochs, logEndOffset, reset, mirrored } = log;
  // After a failback, the log still has the epochs in which this cluster led before. They have their true ends.
  if (epoch < 0 || epochs.some((start) => start.epoch === epoch)) return undefined;
  // After the deletion of the mirror, only the reset marker in the log tells where the copied records end.
  if (mirrored === undefined) {
    const [first] = epochs;
    if (reset === undefined || first === undefined || epoch > first.epoch) return undefined;
    return Math.max(reset.offset, first.startOffset);
  }
  if (epoch >= mirrored.firstLeaderEpoch) return undefined;
  // The cut of a failback has removed all records of this epoch, and the offsets now have other records.
  const cut = mirrored.cuts?.find(({ leaderEpoch }) => leaderEpoch > mirrored.firstLeaderEpoch);
  if (cut !== undefined && epoch <= (mirrored.formerLeaderEpoch ?? -1)) return cut.offset;
  return mirrored.resetOffset >= 0 ? mirrored.resetOffset : logEndOffset;
}
