/** What running brokers must have in common at any time, although some have older metadata than others. */
import { isDeepStrictEqual } from 'node:util';
import type { Broker } from '../../../broker/broker.ts';
import { imageRecords, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { PartitionLeader } from '../../../broker/host/replication/partition-leader.ts';
import { Violation } from '../../env/violation.ts';

export class BrokerAgreement {
  readonly #compared = new WeakSet<MetadataImage>();

  check(brokers: readonly Broker[]): void {
    for (const broker of brokers) {
      this.#checkImage(broker.metadata.image(), brokers);
      for (const { leader } of broker.replicas.replicas())
        if (leader !== undefined) checkIsr(leader, brokers);
    }
  }

  /** Images of the same offset are equal. */
  #checkImage(image: MetadataImage, brokers: readonly Broker[]): void {
    if (this.#compared.has(image)) return;
    const other = brokers
      .map(({ metadata }) => metadata.image())
      .find((one) => one.lastContainedOffset === image.lastContainedOffset && this.#compared.has(one));
    this.#compared.add(image);
    if (other !== undefined && !isDeepStrictEqual([...imageRecords(image)], [...imageRecords(other)]))
      throw new Violation(`two brokers have different metadata at offset ${image.lastContainedOffset}`);
  }
}

/** Each member of the ISR that knows the same partition epoch as its leader has all committed records on its disk. */
function checkIsr(
  { isr, highWatermark, stored: { log } }: PartitionLeader,
  brokers: readonly Broker[],
): void {
  for (const { replicas, storage } of brokers) {
    const { nodeId } = storage.identity;
    const topic = replicas.topicById(log.topicId);
    const follower = topic?.replicas[log.partition]?.follower;
    if (follower === undefined || follower.stored.acknowledgeableOffset >= highWatermark) continue;
    if (
      topic!.image.partitions[log.partition]!.partitionEpoch === isr.partitionEpoch &&
      isr.committed.some((id) => id === nodeId)
    )
      throw new Violation(`broker ${nodeId} is in the ISR of ${log.name}, and lacks committed records`);
  }
}
