/** `caudal restore point`. It fails if the point lacks a partition, so that a script does not go on to remove the disks. */
import { backupProgress, type TakenPoint, takeRestorePoint } from '../../client/admin/restore-points.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { backupProgressText } from '../../common/admin-api/backup-progress.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { CommandError } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { withProgress } from './progress.ts';

const progressMs = 1_000;

/** An earlier point that still runs is shown too, because the asked one begins after it. */
const takeWithProgress = (cluster: Cluster, adoptsBucket: boolean | undefined): Promise<TakenPoint> =>
  withProgress((show) => {
    let nextMs = performance.now() + progressMs;
    return takeRestorePoint(cluster, adoptsBucket, async () => {
      if (performance.now() < nextMs) return;
      const { brokers } = await cluster.retry(() => cluster.metadata([]));
      const works = await backupProgress(
        cluster,
        brokers.map(({ nodeId }) => nodeId),
      );
      const point = works.find(({ kind }) => kind === 'point');
      show(point && (() => backupProgressText(point)));
      nextMs = performance.now() + progressMs;
    });
  });

export async function pointCommand(
  cluster: Cluster,
  { output, adoptBucket }: { readonly output: OutputForm; readonly adoptBucket?: boolean },
): Promise<void> {
  const { number, timeMs, failedPartitions } = await takeWithProgress(cluster, adoptBucket).catch(
    (error: unknown) => {
      // The usual hint for this code blames a disk.
      const isFailure = error instanceof ApiError && error.code === errorCode.KAFKA_STORAGE_ERROR;
      throw isFailure ? new CommandError(`the restore point has failed: ${error.detail}`) : error;
    },
  );
  const time = new Date(timeMs).toISOString();
  process.stdout.write(
    await render(output, {
      value: { number, time, failedPartitions },
      names: () => [String(number)],
      text: () => `Wrote restore point ${number}. It reaches up to ${time}.\n`,
    }),
  );
  if (failedPartitions > 0)
    throw new CommandError(
      `partitions that are not saved: ${failedPartitions}; the log of the active controller names them`,
    );
}
