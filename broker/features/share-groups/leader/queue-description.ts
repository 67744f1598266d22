// Describes the unfinished records of a share partition that this broker leads, for DescribeSharePartitions and the status of a
// group.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import { SharePartitionLeader, type QueueStatus } from './share-partition-leader.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import type { SharePartitionRegistry } from './share-partition-registry.ts';

/** Maximum wait for the share coordinator and for the scan of keys. */
const checkTimeoutMs = 5_000;

/** Loads the share partition if necessary, so it also answers for a group without members. */
export async function describeQueue(
  { tasks }: Pick<ShareLeaderDependencies, 'tasks'>,
  partitions: SharePartitionRegistry,
  key: SharePartitionKey,
): Promise<QueueStatus | StateResult> {
  // `led` is the leader of the share partition, or an error if this broker does not lead the partition. Its `inspect` loads or
  // refreshes the stored state, and its `driver` exists only while that state is loaded.
  const led = partitions.open(key);
  if (!(led instanceof SharePartitionLeader)) return led;
  const inspect = async (): Promise<void> => {
    await led.inspect();
    // With order per key, a record counts as ready until its key is known. So the description waits for the scan.
    while (led.driver?.scanner.reading !== undefined) {
      await led.driver.scanner.reading;
      if (led.driver?.scanner.hasFailed === true) return;
    }
  };
  await tasks.withTimeout(inspect(), checkTimeoutMs);
  const result = led.error ??
    led.status ?? { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null };
  // If the state is still not loaded and no member waits for it, the load ends, so that pending loads do not pile up.
  led.abandonLoad();
  return result;
}
