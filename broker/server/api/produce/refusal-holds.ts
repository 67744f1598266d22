// Holds a Produce request for some seconds before a budget refuses one of its batches. The budget may get room meanwhile. And some clients
// retry only a few times: Sarama does so three times, without a pause.

import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { ProduceRequest } from '../../../../common/protocol/generated/produce.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { ConnectionInfo, RequestContext } from '../../request-context.ts';
import { recordsOf, topicOf } from './produce-preparation.ts';

const holdMsMax = 5_000;
/** Two gates may hold a request, and its other batches need time too. */
const timeoutShare = 1 / 3;
const checkMs = 250;
/** Held requests use the memory of all producers. Above this size, further ones are refused at once. */
const heldBytesMax = 4 << 20;
const partitionBytes = 1024;

export interface HoldDependencies {
  readonly replicas: ReplicaManager;
  readonly tasks: Tasks;
}

type BatchTest = (leader: PartitionLeader, records: Uint8Array, context: RequestContext) => boolean;

const bytesOf = ({ topicData }: ProduceRequest): number =>
  topicData
    .flatMap(({ partitionData }) => partitionData)
    .reduce((sum, data) => sum + partitionBytes + recordsOf(data).length, 0);

export class RefusalHolds {
  readonly #dependencies: HoldDependencies;
  readonly #isRefused: BatchTest;
  /** Their held request has no response yet. The requests behind it have waited with it, so they are not held again. */
  readonly #holding = new WeakSet<ConnectionInfo>();
  #heldBytes = 0;

  constructor(dependencies: HoldDependencies, isRefused: BatchTest) {
    this.#dependencies = dependencies;
    this.#isRefused = isRefused;
  }

  hasRefusedBatch({ topicData }: ProduceRequest, context: RequestContext): boolean {
    return topicData.some((data) => {
      const topic = topicOf(this.#dependencies.replicas, data, context);
      return data.partitionData.some((batch) => {
        const leader = topic?.replicas[batch.index]?.leader;
        // A mirror forwards or refuses the batches of its partitions before a budget sees them.
        return leader?.isReserved === false && this.#isRefused(leader, recordsOf(batch), context);
      });
    });
  }

  hold(request: ProduceRequest, context: RequestContext): Promise<void> | undefined {
    const { connection } = context;
    if (this.#holding.has(connection) || !this.hasRefusedBatch(request, context)) return undefined;
    const bytes = bytesOf(request);
    if (this.#heldBytes + bytes > heldBytesMax) return undefined;
    this.#heldBytes += bytes;
    this.#holding.add(connection);
    context.afterSend(() => this.#holding.delete(connection));
    return this.#untilAccepted(request, context).finally(() => (this.#heldBytes -= bytes));
  }

  async #untilAccepted(request: ProduceRequest, context: RequestContext): Promise<void> {
    const { tasks } = this.#dependencies;
    for (let leftMs = Math.min(holdMsMax, request.timeoutMs * timeoutShare); leftMs > 0; leftMs -= checkMs) {
      await tasks.sleep(Math.min(checkMs, leftMs));
      if (tasks.isStopped || !this.hasRefusedBatch(request, context)) return;
    }
  }
}
