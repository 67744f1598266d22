/** Writes aged logs into the data folder of a broker that has stopped cleanly. The broker is Caudal or Apache Kafka. */
import {
  closeSync,
  existsSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { partitionRecordSchema } from '../../../common/protocol/generated/record/partition-record.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import {
  batchBytes,
  batchHeader,
  crcStart,
  isControlBatch,
  setBatchCrc,
} from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords } from '../../../common/protocol/record.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { type AgedFile, type AgedLog, checkpointText } from './log-files.ts';
import { epochsOfYear } from './shape.ts';

export interface AgedPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly log: AgedLog;
}

/** `partitions` are all that the broker has. */
export function writeAgedFolder(folder: string, partitions: readonly AgedPartition[]): void {
  const isCaudal = existsSync(join(folder, 'wal'));
  const shared = new Map<AgedFile, string>();
  for (const { topic, topicId, partition, log } of partitions) {
    const directory = join(folder, `${topic}-${partition}`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    writeFileSync(join(directory, 'partition.metadata'), `version: 0\ntopic_id: ${topicId}`);
    writeFileSync(join(directory, 'leader-epoch-checkpoint'), checkpointText(log.point.epochs));
    for (const file of log.files) {
      if (isCaudal && file.isOnlyInKafka === true) continue;
      const path = join(directory, file.name);
      const original = shared.get(file);
      if (original === undefined) writeSparse(path, file);
      else linkSync(original, path);
      if (file.isShared === true) shared.set(file, path);
    }
  }
  writeKafkaCheckpoints(folder, partitions);
  if (isCaudal) writeOwnCheckpoint(folder, partitions);
  const metadata = join(folder, '__cluster_metadata-0');
  for (const name of readdirSync(metadata))
    if (/\.(log|checkpoint)$/.test(name)) raiseLeaderEpochs(join(metadata, name));
}

function writeSparse(path: string, { parts, size }: AgedFile): void {
  const file = openSync(path, 'wx');
  ftruncateSync(file, size);
  for (const [position, bytes] of parts) writeSync(file, bytes, 0, bytes.length, position);
  closeSync(file);
}

function writeKafkaCheckpoints(folder: string, partitions: readonly AgedPartition[]): void {
  const fields = {
    'recovery-point': 'offset',
    replication: 'offset',
    'log-start': 'logStartOffset',
    cleaner: 'cleanedOffset',
  } as const;
  for (const [name, field] of Object.entries(fields)) {
    const rows = partitions.map(({ topic, partition, log }) => [topic, partition, log.point[field]]);
    writeFileSync(
      join(folder, `${name}-offset-checkpoint`),
      checkpointText(rows.filter((row) => row[2] !== 0)),
    );
  }
}

function writeOwnCheckpoint(folder: string, partitions: readonly AgedPartition[]): void {
  const marker = readFileSync(join(folder, '.kafka_cleanshutdown'), 'utf8');
  const { walGroup } = JSON.parse(marker) as { walGroup: number };
  const lines = partitions.map(({ log: { point }, ...identity }) => {
    const line = {
      ...identity,
      ...point,
      walGroup,
      highWatermark: point.offset,
      compactionEnd: point.cleanedOffset,
      // The broker has aged with this release, so it needs no scan for offset proofs.
      unprovenEnd: 0,
    };
    return `${JSON.stringify(line)}\n`;
  });
  const body = Buffer.from(lines.join(''));
  const checksum = Buffer.from(`${nodeCrc32c(body, 0, body.length)}\n`);
  writeFileSync(join(folder, 'caudal-recovery-checkpoint'), Buffer.concat([body, checksum]));
}

/** Adds a year of elections to each PartitionRecord. No offset or length changes, so the logs of all voters still agree. */
function raiseLeaderEpochs(path: string): void {
  const bytes = readFileSync(path);
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    if (isControlBatch(bytes, at)) continue;
    const length = batchBytes(bytes, at);
    for (const { value } of decodeRecords(batchHeader(bytes, at), batchPayload(bytes, at, length))) {
      if (value === null || value[1] !== partitionRecordSchema.typeId) continue;
      const version = value[2]!;
      const body = value.subarray(3);
      const partition = partitionRecordSchema.read(new Reader(body), version);
      const writer = new Writer(body.length);
      partitionRecordSchema.write(
        writer,
        { ...partition, leaderEpoch: partition.leaderEpoch + epochsOfYear },
        version,
      );
      body.set(writer.toBytes());
    }
    setBatchCrc(bytes, at, nodeCrc32c(bytes, at + crcStart, at + length));
  }
  writeFileSync(path, bytes);
}
