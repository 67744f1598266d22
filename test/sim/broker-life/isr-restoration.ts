/** The leaders of a simulated cluster take active replicas back into the ISR at once, as if they had caught up. */
import type { BrokerId } from '../../../common/base/brand.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import { type ControllerGate, ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import {
  alterPartitionRequest,
  alterPartitionRequestPartition,
  type AlterPartitionRequestTopic,
} from '../../../common/protocol/generated/alter-partition.ts';

export async function restoreIsr(
  self: BrokerId,
  { brokers, topics }: MetadataImage,
  controller: ControllerGate,
): Promise<void> {
  const changed: AlterPartitionRequestTopic[] = [];
  for (const { id: topicId, partitions } of topics.visibleById.values())
    for (const [partitionIndex, partition] of partitions.entries()) {
      const { leader, leaderEpoch, partitionEpoch, isr, replicas } = partition;
      const wanted = replicas.filter((id) => isr.includes(id) || brokers.get(id)?.fenced === false);
      if (leader !== self || wanted.length === isr.length) continue;
      const newIsrWithEpochs = wanted.map((id) => ({
        brokerId: id,
        brokerEpoch: brokers.get(id)?.epoch ?? -1,
      }));
      const proposal = { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs };
      changed.push({ topicId, partitions: [alterPartitionRequestPartition(proposal)] });
    }
  if (changed.length === 0) return;
  const brokerEpoch = brokers.get(self)?.epoch ?? -1;
  try {
    await controller.propose(
      'alterPartition',
      alterPartitionRequest({ brokerId: self, brokerEpoch, topics: changed }),
    );
  } catch (error) {
    // The next image leads to the next attempt.
    if (!(error instanceof ProposalError)) throw error;
  }
}
