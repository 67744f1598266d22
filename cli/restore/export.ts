/**
 * Prints the records that an unclean election or a restore has removed from the log of a topic. They come from the bucket, so no cluster is
 * needed. A damaged object does not stop the export: the command prints all other records, and then fails.
 */
import {
  type ExportedPart,
  exportInvalidObjects,
} from '../../broker/features/backups/real/invalid-objects.ts';
import { openBatch, splitBatches } from '../../client/batch-decoder.ts';
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import { type PrintOptions, RecordPrinter } from '../kept/record-printer.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { bucketArguments, type BucketOptions } from './bucket-options.ts';
import { withProgress } from './progress.ts';

export interface ExportOptions extends Omit<BucketOptions, 'output'>, PrintOptions {
  readonly cluster?: string;
  readonly partition?: readonly number[];
  readonly leaderEpoch?: number;
}

export async function exportCommand(topic: string, options: ExportOptions): Promise<void> {
  const printer = new RecordPrinter(options);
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
    for (const record of await openBatch(batch!, name, nodeCompression))
      if (record.offset >= part.from && record.offset < part.end)
        await printer.print({ topic: part.topic, partition: part.partition, record }, part.outcome);
  };
  const { cluster: clusterId, partition: partitions, leaderEpoch } = options;
  const given = { ...bucketArguments(options), topic, clusterId, partitions, leaderEpoch };
  try {
    // A line of progress would mix with the records on a terminal.
    if (process.stdout.isTTY) await exportInvalidObjects(given, print);
    else await withProgress((onProgress) => exportInvalidObjects({ ...given, onProgress }, print));
  } finally {
    await printer.end();
  }
  if (isDamaged) throw new CommandError('the export lacks the records of damaged objects');
}
