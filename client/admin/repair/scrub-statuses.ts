/** Asks each broker for the checks of its scrubber, its repairs and its damage. */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeScrubApi } from '../../../common/protocol/generated/describe-scrub.ts';
import type { Cluster } from '../../cluster.ts';
import { KafkaClientError } from '../../errors.ts';

export interface BrokerScrubStatus {
  readonly broker: number;
  /** No stored batch has been without a check for longer. Null until a round of the scrubber has ended with intact batches. */
  readonly oldestCheckAgeMs: number | null;
  /** Since the start of the broker. */
  readonly repairedRanges: number;
  /** The first 100 partitions with damage that is not repaired, as TOPIC-PARTITION. */
  readonly quarantinedPartitions: readonly string[];
  /** Logs of moved partitions. Each waits until the replica that stays is read back. */
  readonly leavingLogs: number;
}

/** The status is most needed while brokers do not answer. */
const waitMsMax = 2_000;

async function statusOf(cluster: Cluster, broker: number): Promise<BrokerScrubStatus[]> {
  try {
    const answer = await (await cluster.node(broker)).request(describeScrubApi, {});
    if (answer.errorCode !== errorCode.NONE) return [];
    const { repairedRanges, quarantinedPartitions, leavingLogs } = answer;
    const oldestCheckAgeMs = answer.oldestCheckAgeMs < 0 ? null : answer.oldestCheckAgeMs;
    return [{ broker, oldestCheckAgeMs, repairedRanges, quarantinedPartitions, leavingLogs }];
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return [];
  }
}

/** Leaves out a broker that lacks the API, refuses it, or does not answer in time. */
export async function scrubStatuses(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<BrokerScrubStatus[]> {
  const late = Promise.withResolvers<BrokerScrubStatus[]>();
  const timer = cluster.ports.timers.after(waitMsMax, () => late.resolve([]));
  const answers = brokers.map((broker) => Promise.race([statusOf(cluster, broker), late.promise]));
  return (await Promise.all(answers).finally(() => timer.cancel())).flat();
}
