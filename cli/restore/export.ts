/**
 * Prints the records that an unclean election or a restore has removed from the log of a topic. They come from the bucket, so no cluster is
 * needed. A damaged object does not stop the export: the command prints all other records, and then fails.
 */
import { type ExportedPart, exportInvalidObjects } from '../../broker/offline/invalid-objects.ts';
import { openBatch, splitBatches } from '../../client/batch-decoder.ts';
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import type { RecordFormat } from '../consume/record-format.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { Output } from '../terminal/output.ts';
import { bucketArguments, type BucketOptions } from './bucket-options.ts';
import { withProgress } from './progress.ts';

export interface ExportOptions extends Omit<BucketOptions, 'output'> {
  readonly cluster?: string;
  readonly partition?: readonly number[];
  readonly leaderEpoch?: number;
  readonly format: RecordFormat;
  /** Prints control characters also to a terminal. */
  readonly raw: boolean;
  readonly readUncommitted: boolean;
}

export async function exportCommand(topic: string, options: ExportOptions): Promise<void> {
  const output = new Output(process.stdout);
  const escapes = process.stdout.isTTY && !options.raw;
  let uncommitted = 0;
  let isDamaged = false;
  const print = async (part: ExportedPart): Promise<void> => {
    const name = `${part.topic}-${part.partition}`;
    if (part.kind === 'damaged') {
      isDamaged = true;
      return printMessage(
        `${name}: offsets ${part.from} to ${part.end - 1} are missing or damaged in ${part.key}`,
      );
    }
    const [batch] = splitBatches(part.bytes, name, nodeCrc32c);
    for (const record of await openBatch(batch!, name, nodeCompression)) {
      if (record.offset < part.from) continue;
      if (part.outcome !== 'committed' && !options.readUncommitted) uncommitted++;
      else
        for (const text of options.format({ topic: part.topic, partition: part.partition, record, escapes }))
          await output.write(text);
    }
  };
  const { cluster: clusterId, partition: partitions, leaderEpoch } = options;
  const given = { ...bucketArguments(options), topic, clusterId, partitions, leaderEpoch };
  try {
    // A line of progress would mix with the records on a terminal.
    if (process.stdout.isTTY) await exportInvalidObjects(given, print);
    else await withProgress((onProgress) => exportInvalidObjects({ ...given, onProgress }, print));
  } finally {
    await output.flush();
  }
  if (uncommitted > 0)
    printMessage(
      `${uncommitted} records of aborted or open transactions are left out; --read-uncommitted prints them`,
    );
  if (isDamaged) throw new CommandError('the export lacks the records of damaged objects');
}
