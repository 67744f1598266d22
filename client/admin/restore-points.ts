/** Asks a cluster of Caudal for a restore point. */
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  takeRestorePointApi,
  type TakeRestorePointResponse,
} from '../../common/protocol/generated/take-restore-point.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

export interface TakenPoint {
  readonly number: number;
  /** The point has the records that were committed before this time, except in failed partitions. */
  readonly timeMs: number;
  readonly failedPartitions: number;
}

const pollMs = 250;

/** Resolves when a point is written that began after this call. Rejects with ApiError if the cluster cannot write it. */
export async function takeRestorePoint(cluster: Cluster, adoptsBucket = false): Promise<TakenPoint> {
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
  }
}
