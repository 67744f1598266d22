// Replaces the log of one partition by its intact beginning, or by that of a backup. The new point covers no
// record, so the next start scans this log, and rebuilds its indexes, epochs and transactions.

import { reusedOffsetsWarning } from '../../common/admin-api/repair-advice.ts';
import type { TopicId } from '../../common/base/brand.ts';
import { logKey } from '../core/controller/brokers/shortened-logs.ts';
import type { PartitionImage } from '../core/metadata/partition-image.ts';
import { unknownPosition } from '../log/damaged-partitions.ts';
import { replaceFile } from '../log/files/atomic-file.ts';
import { readPoints } from '../log/files/checkpoint-journal.ts';
import { readLeaderEpochs } from '../log/files/leader-epoch-checkpoint.ts';
import { parsePartitionFolder } from '../log/files/partition-folder.ts';
import { encodePartitionMetadata, partitionMetadataName } from '../log/files/partition-metadata.ts';
import type { RecoveryPoint } from '../log/files/recovery-checkpoint.ts';
import { topicIdIn } from '../log/recovery/renamed-topics.ts';
import { cleanShutdownName } from '../log/recovery/store-open.ts';
import { segmentName } from '../log/segment/segment.ts';
import { copyIntact, type IntactLog, offsetsOfFiles, readIntactLog } from './intact-log.ts';
import { commitRepair, refusal, type RepairContext, type RepairPlan } from './repair.ts';

const range = (start: number, end: number): string =>
  end > start ? `offsets ${start} to ${end - 1}` : 'none';

function partitionNamed({ image, nodeId }: RepairContext, name: string): [TopicId, PartitionImage] {
  const parsed = parsePartitionFolder(name);
  const topic = parsed && image.topics.visibleByName.get(parsed.topic);
  const partition = topic?.partitions[parsed!.partition];
  if (partition?.replicas.some((id) => id === nodeId) !== true)
    throw refusal(`broker ${nodeId} has no partition ${name}; name it with its number, such as orders-0`);
  const other = [...partition.isr, ...partition.eligibleLeaderReplicas].find((id) => id !== nodeId);
  if (other !== undefined)
    throw refusal(
      `broker ${other} has all records of ${name}: start both brokers, and this one copies them. ` +
        `If that copy is damaged too, put ${name} of a backup into the data directory as ${name}.backup-stray`,
    );
  return [topic!.id, partition];
}

function requireBackup({ disk }: RepairContext, folder: string, topicId: TopicId): void {
  const found = topicIdIn(disk, folder);
  if (found === undefined)
    throw refusal(`${folder} is not the folder of a partition; --from takes a copy of the whole data folder`);
  if (found !== topicId)
    throw refusal(`${folder} belongs to another topic of that name, with the id ${found}`);
}

function pointAfter(context: RepairContext, before: RecoveryPoint, log: IntactLog): RecoveryPoint {
  const { topic, partition, topicId, logStartOffset } = before;
  const isTiered = [log.folder, `${context.directory}/${topic}-${partition}`].some(
    (folder) => offsetsOfFiles(context, folder, '.local-start').length > 0,
  );
  const epochs = readLeaderEpochs(context.disk, log.folder).filter(
    ({ startOffset }) => startOffset < log.first,
  );
  return {
    ...unknownPosition,
    topic,
    partition,
    topicId,
    offset: log.first,
    snapshot: log.first,
    // The next start scans the whole log, and completes its proofs.
    unprovenEnd: 0,
    logStartOffset: isTiered ? logStartOffset : Math.max(logStartOffset, log.first),
    highWatermark: Math.min(log.end, before.highWatermark ?? log.end),
    epochs: epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const),
  };
}

async function stageLog(
  context: RepairContext,
  log: IntactLog,
  point: RecoveryPoint,
  to: string,
): Promise<void> {
  const { disk } = context;
  const folders = { from: log.folder, to };
  disk.makeDirectory(to);
  for (const segment of log.segments) await copyIntact(context, segment, folders);
  // Only this snapshot knows the producers and open transactions from before the first segment.
  const snapshot = `${segmentName(log.first)}.snapshot`;
  const proofs = log.segments
    .filter(({ hasProof }) => hasProof)
    .map(({ name }) => name.replace('.log', '.offsetproof'));
  for (const name of [snapshot, ...proofs])
    if (disk.exists(`${log.folder}/${name}`))
      await copyIntact(context, { name, bytes: disk.stat(`${log.folder}/${name}`).size }, folders);
  if (point.logStartOffset < log.first)
    await replaceFile(disk, `${to}/${segmentName(log.first)}.local-start`, '');
  await replaceFile(disk, `${to}/${partitionMetadataName}`, encodePartitionMetadata(point.topicId));
}

const findingOf = ({ folder, first, end, damage }: IntactLog): string =>
  `Intact in ${folder}: ${range(first, end)}${damage === undefined ? '' : ` (then ${damage})`}`;

const copiesInBucket =
  'If a bucket has them, tiered records return to the log, and `caudal kept list` shows those of restore points.';

/** A stray directory follows the log start offset, and cannot tell that a repair has moved it. */
const startWarning = (name: string, start: number): string =>
  `Each broker then deletes the offsets below ${start} from its stray directories of ${name}, which may have their last copy. To keep them, first copy ${name}.*-stray out of the data directories.`;

function lossOf(before: RecoveryPoint, start: number, end: number): string {
  const ranges = [range(before.logStartOffset, start), range(end, before.offset)];
  const known = ranges.filter((text) => text !== 'none').join(', and ');
  return known || (before.uncertainFrom === undefined ? 'none' : 'unknown');
}

function uncertaintyOf({ uncertainFrom }: RecoveryPoint): string[] {
  if (uncertainFrom === undefined) return [];
  return [
    `The log was truncated to offset ${uncertainFrom} before a crash. Later records may be ones that this truncation had removed.`,
    'After a power cut, the records since the last checkpoint may be missing.',
  ];
}

/** `backup` is a copy of the data folder. Rejects with LogDirError and DiskError. */
export async function planPartitionRepair(
  context: RepairContext,
  name: string,
  backup?: string,
): Promise<RepairPlan> {
  const { disk, directory } = context;
  const [topicId, partition] = partitionNamed(context, name);
  const points = await readPoints(context);
  const before = points?.get(name);
  // Only then do the other logs need nothing from the write-ahead log.
  if (
    points === undefined ||
    before?.topicId !== topicId ||
    !disk.exists(`${directory}/${cleanShutdownName}`)
  )
    throw refusal('a repair needs a graceful shutdown: start the broker, and stop it with SIGTERM');
  if (backup !== undefined) requireBackup(context, `${backup}/${name}`, topicId);
  const own = await readIntactLog(context, `${directory}/${name}`, before.logStartOffset);
  const log =
    backup === undefined ? own : await readIntactLog(context, `${backup}/${name}`, before.logStartOffset);
  if (log !== own && log.lastEpoch > partition.leaderEpoch)
    throw refusal(`${log.folder} is newer than the metadata in ${directory}`);
  const after = pointAfter(context, before, log);
  const lost = lossOf(before, after.logStartOffset, log.end);
  const findings = [...new Set([own, log])].map(findingOf);
  const isInService = before.segment !== unknownPosition.segment || before.offset === own.first;
  if (log === own && own.damage === undefined && lost === 'none' && isInService)
    return { lines: [...findings, `${name} needs no repair.`] };
  const bytes = log.segments.reduce((sum, segment) => sum + segment.bytes, 0);
  if (bytes > disk.space(directory).freeBytes)
    throw refusal(`the repair needs ${Math.ceil(bytes / 2 ** 20)} MiB of free space in ${directory}`);
  return {
    lines: [
      ...findings,
      `Records of ${name} after the repair: ${range(after.logStartOffset, log.end)}`,
      `Lost from this replica: ${lost}`,
      ...uncertaintyOf(before),
      ...(lost === 'none' ? [] : [copiesInBucket, reusedOffsetsWarning]),
      ...(after.logStartOffset > before.logStartOffset ? [startWarning(name, after.logStartOffset)] : []),
      ...(own.end > log.end ? [`Without --from, the log would reach up to offset ${own.end - 1}.`] : []),
      'Groups that have read further go back to the new end. The old files stay as stray folders.',
      ...(partition.replicas.length > 1
        ? [`After the start, choose the best replica: caudal topic elect-leader ${before.topic}`]
        : []),
    ],
    execute: () =>
      commitRepair(context, {
        points: [...new Map(points).set(name, after).values()],
        shortened: [logKey(topicId, before.partition)],
        stage: (staging) => stageLog(context, log, after, `${staging}/${name}`),
      }),
  };
}
