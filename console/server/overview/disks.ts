/** The disks of the brokers that answer, each with its state. */
import type { DiskUsage } from '../../api/overview.ts';
import type { ClusterSnapshot, SampledDisk } from '../sampler/snapshot.ts';

/** A broker may need this much to let its write-ahead log grow. */
const fullBelowBytes = 32 * 1024 * 1024;
const nearlyFullBelowShare = 0.1;

function stateOf({ isOffline, totalBytes = 0, usableBytes = Infinity }: SampledDisk): DiskUsage['state'] {
  if (isOffline) return 'failed';
  if (usableBytes < fullBelowBytes) return 'full';
  return usableBytes < totalBytes * nearlyFullBelowShare ? 'nearly-full' : 'online';
}

export const diskUsageOf = ({ brokers }: Pick<ClusterSnapshot, 'brokers'>): DiskUsage[] =>
  brokers.flatMap(({ id, disks }) =>
    disks.map((disk) => ({
      brokerId: id,
      path: disk.path,
      state: stateOf(disk),
      totalBytes: disk.totalBytes?.toString(),
      usableBytes: disk.usableBytes?.toString(),
      logBytes: String(disk.logBytes),
    })),
  );
