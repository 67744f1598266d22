/** `caudal restore list` */
import { listPoints } from '../../broker/offline/restore.ts';
import { sizeText } from '../../common/base/text/size-text.ts';
import { render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { bucketArguments, type BucketOptions } from './bucket-options.ts';
import { withProgress } from './progress.ts';

export async function listCommand(options: BucketOptions): Promise<void> {
  const points = await withProgress((onProgress) => listPoints({ ...bucketArguments(options), onProgress }));
  const rows = points.map(({ clusterId, number, time, failedPartitions, clusterBytes }) => [
    clusterId,
    number,
    time,
    failedPartitions,
    sizeText(clusterBytes),
  ]);
  process.stdout.write(
    await render(options.output, {
      value: points,
      names: () => points.map(({ clusterId, number }) => `${clusterId}@${number}`),
      text: () =>
        rows.length === 0
          ? 'The bucket has no restore point. Check its URL, also the prefix.\n'
          : table(['CLUSTER', 'POINT', 'TIME', 'FAILED PARTITIONS', 'CLUSTER SIZE'], rows),
    }),
  );
}
