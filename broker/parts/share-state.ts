// The stored state of share groups.

import { stateFailure } from '../core/share/state/share-state.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { ShareStates } from '../host/share/share-states.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface ShareStatePart extends Part {
  readonly shareStates: ShareStates;
}

export function shareStatePart(_context: BrokerContext, _partitions: PartitionsPart): ShareStatePart {
  const refuse = async () => stateFailure(errorCode.COORDINATOR_NOT_AVAILABLE);
  return {
    shareStates: { initialize: refuse, read: refuse, write: refuse, delete: refuse, readSummary: refuse },
  };
}
