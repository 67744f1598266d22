// Repairs the replicas that the start could not open. Each one first tries to get its damaged batches from the other copies. If that
// fails, it is copied again as soon as the cluster does not need it. Until then, the attempts go on with growing pauses.
// The old copy of a moved partition becomes a stray directory instead, when the replica that stays has been read back.

import { backoffMs } from '../../../../common/base/backoff.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { RecoveryPoint } from '../../../log/files/recovery-checkpoint.ts';
import type { StoreWithDamage } from '../../../log/recovery/late-opening.ts';
import { UnopenedRepair } from '../../../log/repair/unopened-repair.ts';
import type { LastCopies } from '../read-back/last-copies.ts';
import { repairSources, type SourceOptions } from './replica-reads.ts';

export interface UnopenedOptions extends SourceOptions {
  readonly tasks: Tasks;
  readonly logs: StoreWithDamage;
  readonly lastCopies: Pick<LastCopies, 'untilReplaced'>;
  readonly metadata: { image(): MetadataImage };
}

interface Attempts {
  readonly repair: UnopenedRepair;
  failures: number;
  dueAt: number;
  isLeaving?: boolean;
}

const logsAtOnceMax = 4;
const passMs = 250;
const retryMsMax = 30_000;

/** The wait ends early if the log is opened, or its partition returns. */
async function leave(
  options: UnopenedOptions,
  { topicId, partition, ...kept }: RecoveryPoint,
): Promise<void> {
  const { brokerId, replicas, lastCopies, logs } = options;
  const topic = replicas.storedTopic(topicId)!;
  const copy = {
    topicId,
    partition,
    localStartOffset: kept.logStartOffset,
    logEndOffset: kept.offset,
    get closed(): boolean {
      const isUnopened =
        replicas.storedTopic(topicId) === topic && replicas.hosted.damageOf(topic, partition) !== undefined;
      return !isUnopened || topic.image.partitions[partition]!.replicas.includes(brokerId);
    },
  };
  await lastCopies.untilReplaced(copy);
  if (!copy.closed && !options.tasks.isStopped)
    logs.damaged.replace({ topic: topic.name, topicId, partition });
}

/** It ends when no partition is damaged. Only a start finds such partitions. */
export function healUnopened(options: UnopenedOptions): void {
  const { replicas, tasks, logs } = options;
  const { hosted } = replicas;
  const { clock } = logs.store.context;
  const byPartition = new Map<string, Attempts>();
  const heal = async (kept: RecoveryPoint): Promise<void> => {
    const { topicId, partition } = kept;
    const topic = replicas.storedTopic(topicId);
    const damage = topic && hosted.damageOf(topic, partition);
    if (topic === undefined || damage === undefined || !hosted.isRegistered || tasks.isStopped) return;
    const key = `${topicId}/${partition}`;
    const attempts = byPartition.get(key) ?? { repair: new UnopenedRepair(logs), failures: 0, dueAt: 0 };
    byPartition.set(key, attempts);
    if (clock.monotonic() >= attempts.dueAt) {
      const { compactionEnd = 0 } = kept.unfinished?.point ?? kept;
      await attempts.repair.attempt({
        name: `${topic.name}-${partition}`,
        config: topic.config,
        sources: repairSources(options, kept, compactionEnd > kept.logStartOffset),
        isIrreplaceable: damage === 'irreplaceable',
      });
      attempts.dueAt = clock.monotonic() + backoffMs(attempts.failures++, passMs, retryMsMax);
    }
    if (tasks.isStopped) return;
    hosted.afterRepair(topic, partition, options.metadata.image());
    if (attempts.isLeaving === true || replicas.storedTopic(topicId) !== topic) return;
    attempts.isLeaving = true;
    void leave(options, kept).then(() => (attempts.isLeaving = false));
  };
  tasks.repeat(0, async () => {
    await processInParallel([...logs.checkpointer.kept.values()], () => logsAtOnceMax, heal);
    return logs.damaged.size > 0 ? passMs : Infinity;
  });
}
