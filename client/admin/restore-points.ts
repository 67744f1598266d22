/** Asks a cluster of Caudal for a restore point, and for the progress of points and restores. */
import type { BackupProgress } from '../../common/admin-api/backup-progress.ts';
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { describeBackupProgressApi } from '../../common/protocol/generated/describe-backup-progress.ts';
import {
  takeRestorePointApi,
  type TakeRestorePointResponse,
} from '../../common/protocol/generated/take-restore-point.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError, KafkaClientError } from '../errors.ts';

export interface TakenPoint {
  readonly number: number;
  /** The time of the point. It has the records that were committed before the request, except in failed partitions. */
  readonly timeMs: number;
  readonly failedPartitions: number;
}

const pollMs = 250;

/**
 * Resolves when a point is written that began after this call. Rejects with ApiError if the cluster cannot write it. `whileWaiting` runs
 * between two polls.
 */
export async function takeRestorePoint(
  cluster: Cluster,
  adoptsBucket = false,
  whileWaiting?: () => Promise<void>,
): Promise<TakenPoint> {
  const ask = (asks: boolean): Promise<TakeRestorePointResponse> =>
    cluster.retry(async () => {
      const response = await cluster.askAdmin(takeRestorePointApi, { asks, adoptsBucket });
      if (response.errorCode !== errorCode.NONE)
        throw new ApiError(response.errorCode, 'the cluster', response.errorMessage);
      return response;
    });
  const { asked: wanted } = await ask(true);
  for (;;) {
    await sleep(cluster.ports.timers, pollMs);
    const { asked, problem, number, timeMs, failedPartitions } = await ask(false);
    if (number >= wanted) return { number, timeMs, failedPartitions };
    if (asked === 0) throw new ApiError(errorCode.KAFKA_STORAGE_ERROR, 'the restore point', problem);
    if (whileWaiting !== undefined) await whileWaiting();
  }
}

/** A broker that hangs must not hold up the status. */
const waitMsMax = 2_000;

async function progressAt(cluster: Cluster, broker: number): Promise<BackupProgress[]> {
  try {
    const { works } = await (await cluster.node(broker)).request(describeBackupProgressApi, {});
    return works.map(({ kind, name, done, total, perSecond, remainingMs }) => ({
      kind: kind as BackupProgress['kind'],
      name,
      done,
      total,
      ...(perSecond > 0 && { perSecond, remainingMs }),
    }));
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return [];
  }
}

/**
 * Asks all `brokers`, because the metadata does not name the active controller. Leaves out a broker that lacks the API, refuses it, or does
 * not answer in time.
 */
export async function backupProgress(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<BackupProgress[]> {
  const late = Promise.withResolvers<BackupProgress[]>();
  const timer = cluster.ports.timers.after(waitMsMax, () => late.resolve([]));
  const answers = brokers.map((broker) => Promise.race([progressAt(cluster, broker), late.promise]));
  return (await Promise.all(answers).finally(() => timer.cancel())).find((works) => works.length > 0) ?? [];
}
