// A single broker changes no ISR. Its only proposal is that a leader has recovered from a loss of records.

import type { BrokerId } from '../../../common/base/brand.ts';
import { type ControllerGate, ProposalError } from '../controller/controller-gate.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import type { PartitionLeader } from './partition-leader.ts';

/** After a failure, the next start repeats the recovery. */
export async function reportOwnRecovery(
  { controller, metadata }: { readonly controller: ControllerGate; readonly metadata: MetadataView },
  brokerId: BrokerId,
  leader: PartitionLeader,
): Promise<void> {
  const brokerEpoch = metadata.image().brokers.get(brokerId)?.epoch ?? -1;
  const partition = {
    partitionIndex: leader.partition,
    leaderEpoch: leader.leaderEpoch,
    partitionEpoch: leader.isr.partitionEpoch,
    newIsrWithEpochs: [{ brokerId, brokerEpoch }],
    newIsr: [],
    leaderRecoveryState: 0,
  };
  const topics = [{ topicId: leader.stored.log.topicId, partitions: [partition] }];
  try {
    await controller.propose('alterPartition', { brokerId, brokerEpoch, topics });
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error;
  }
}
