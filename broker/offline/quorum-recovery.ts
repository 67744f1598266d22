// `caudal quorum recover` on the adaptors of common/os. Without `execute`, it only prints the state of the data directory.

import { reusedOffsetsWarning } from '../../common/admin-api/repair-advice.ts';
import { resolve } from 'node:path';

import { brokerId } from '../../common/base/brand.ts';
import type { PartitionImage } from '../core/metadata/partition-image.ts';
import { makeOnlyVoter, readQuorum, type StoredQuorum } from '../host/raft/quorum-recovery.ts';
import {
  isNewLogDir,
  LogDirError,
  type LogDirIdentity,
  openLogDir,
  storedNodeId,
} from '../log/files/log-dir.ts';
import { createLogger } from '../../common/telemetry/logs.ts';
import { portsFor } from '../process/adaptors.ts';
import { reportStartError } from '../process/start-error.ts';
import { storedTopics } from '../core/metadata/topics.ts';

export interface QuorumRecoveryArguments {
  readonly dataDir: string;
  readonly execute: boolean;
}

/** Maximum number of partitions that are listed. */
const listedMax = 20;

export async function runQuorumRecovery({ dataDir, execute }: QuorumRecoveryArguments): Promise<void> {
  const logger = createLogger({ level: 'warn' });
  const { disk, crc32c, clock, random } = portsFor(logger);
  const path = resolve(dataDir);
  try {
    const nodeId = storedNodeId(disk, path);
    if (nodeId === undefined || isNewLogDir(disk, path))
      throw new LogDirError(`${dataDir} has no data of a broker`);
    const request = { path, nodeId: brokerId(nodeId), clusterId: undefined, newUuid: () => random.uuid() };
    const { identity, lock } = await openLogDir(disk, request);
    try {
      const options = { disk, crc32c, clock, logger, logDirectory: path };
      const quorum = readQuorum(options);
      if (quorum.voters.size === 0)
        throw new LogDirError(`the broker of ${dataDir} has no quorum: it starts without others`);
      process.stdout.write(textOf(identity, quorum));
      if (execute) await makeOnlyVoter({ id: nodeId, directoryId: identity.directoryId }, options);
      process.stdout.write(execute ? doneText(nodeId) : adviceText(nodeId));
    } finally {
      lock.release();
    }
  } catch (error) {
    logger.flush();
    reportStartError(error);
  }
}

function textOf({ clusterId, nodeId }: LogDirIdentity, quorum: StoredQuorum): string {
  const { voters, epoch, endOffset, lastChangeAt, image } = quorum;
  const inSync = ({ isr, eligibleLeaderReplicas }: PartitionImage): readonly number[] => [
    ...isr,
    ...eligibleLeaderReplicas,
  ];
  const elsewhere = [...storedTopics(image.topics)].flatMap(({ name, partitions }) =>
    partitions.flatMap((partition, index) =>
      inSync(partition).includes(nodeId) ? [] : [`  ${name}-${index}: ${inSync(partition).join(', ')}`],
    ),
  );
  const { partitionCount } = image.topics;
  const time = lastChangeAt === undefined ? '' : `, written at ${new Date(lastChangeAt).toISOString()}`;
  const more = elsewhere.length - listedMax;
  return [
    `Cluster ${clusterId}, as broker ${nodeId} knows it:`,
    `  voters: ${voters.voters.map(({ id }) => id).join(', ')}`,
    `  last change: epoch ${epoch}, offset ${endOffset - 1}${time}`,
    `  partitions with all acknowledged records on this broker: ${partitionCount - elsewhere.length} of ${partitionCount}`,
    ...(elsewhere.length === 0 ? [] : ['Only these brokers have all records of the others:']),
    ...elsewhere.slice(0, listedMax),
    ...(more > 0 ? [`  and ${more} more`] : []),
    '',
  ].join('\n');
}

const adviceText = (nodeId: number): string => `
Later changes of topics, settings and replicas are lost, if the other voters made any. If several brokers remain, compare them: recover
the one with the highest epoch, and among these the one with the highest offset. It refuses each broker that knows later changes.
So also compare the brokers that are no voters. The recovered one must start with the controller role.
A replica that fell behind after the last known change can lead without the later records.
${reusedOffsetsWarning}
Nothing was changed. With --execute, broker ${nodeId} becomes the only voter of the metadata quorum.
`;

const doneText = (nodeId: number): string => `
Broker ${nodeId} is now the only voter. Start it first, then the other brokers; those with lost disks start with empty folders.
`;
