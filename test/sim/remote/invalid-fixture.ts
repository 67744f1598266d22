/** Steps of the stories about invalid objects. They read the bucket as `caudal restore list` and `caudal restore export` do. */
import type { NamedInvalidObject } from '../../../broker/features/bucket/invalid/invalid-catalog.ts';
import { InvalidRecords } from '../../../broker/features/bucket/invalid/invalid-records.ts';
import { RestoreRun } from '../../../broker/features/backups/restore/restore-run.ts';
import { batchHeader } from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords } from '../../../common/protocol/record.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import type { TieredFixture } from './tiered-fixture.ts';
import { invalidObjectsIn } from '../../../broker/features/backups/restore/invalid-listing.ts';

export function withBucket<T>(
  { cluster, bucket }: TieredFixture,
  work: (run: RestoreRun, clusterId: string) => Promise<T>,
): Promise<T> {
  const { ports } = cluster.machine(5);
  const options = { ports, bucket: bucket.open(ports.timers), patienceMs: 10_000 };
  return RestoreRun.with(options, (run) => work(run, decodeURIComponent(bucket.keys()[0]!.split('/')[0]!)));
}

export const invalidObjects = (
  fixture: TieredFixture,
  topic: string = orders,
): Promise<NamedInvalidObject[]> =>
  withBucket(fixture, (run, clusterId) => invalidObjectsIn(run, clusterId, topic));

/** The values of the committed invalid records. Damaged offsets appear as `damaged FROM-END`. */
export const exported = (fixture: TieredFixture, topic: string = orders, partition = 0): Promise<string[]> =>
  withBucket(fixture, async (run, clusterId) => {
    const objects = (await invalidObjectsIn(run, clusterId, topic)).filter(
      ({ invalidation }) => invalidation.index === partition,
    );
    const values: string[] = [];
    for await (const part of new InvalidRecords(run.pointsOf(clusterId), run.ports.crc32c, objects).read()) {
      if (part.kind === 'damaged') values.push(`damaged ${part.from}-${part.end}`);
      if (part.kind === 'damaged' || part.outcome !== 'committed') continue;
      const { bytes, from, end } = part;
      for (const { offset, value } of decodeRecords(
        batchHeader(bytes, 0),
        batchPayload(bytes, 0, bytes.length),
      ))
        if (offset >= from && offset < end) values.push(Buffer.from(value!).toString());
    }
    return values;
  });
