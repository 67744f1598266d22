/** `caudal restore list` */
import { listPoints } from '../../broker/offline/restore.ts';
import { render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { bucketArguments, type BucketOptions } from './bucket-options.ts';

export async function listCommand(options: BucketOptions): Promise<void> {
  const points = await listPoints(bucketArguments(options));
  const rows = points.map(({ clusterId, number, time, failedPartitions }) => [
    clusterId,
    number,
    time,
    failedPartitions,
  ]);
  process.stdout.write(
    await render(options.output, {
      value: points,
      names: () => points.map(({ clusterId, number }) => `${clusterId}@${number}`),
      text: () =>
        rows.length === 0
          ? 'The bucket has no restore point.\n'
          : table(['CLUSTER', 'POINT', 'TIME', 'FAILED PARTITIONS'], rows),
    }),
  );
}
