/** `caudal quorum export`. It prints all records that it can read, and fails afterwards if there are others. */
import { resolve } from 'node:path';

import { type FolderBatch, runFolderExport } from '../../broker/offline/folder-export.ts';
import { openBatch, splitBatches } from '../../client/batch-decoder.ts';
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import { type PrintOptions, RecordPrinter } from '../kept/record-printer.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';

export interface FolderExportOptions extends PrintOptions {
  readonly dataDir: string;
  readonly partition?: readonly number[];
  readonly fromOffset: number;
  readonly flushMode: string;
  readonly kept: boolean;
}

const onKeptLeftOut = (): void =>
  printMessage('the folder also has kept records of this topic; --kept prints them');

export async function folderExportCommand(topic: string, options: FolderExportOptions): Promise<void> {
  const printer = new RecordPrinter(options);
  const print = async ({ partition, bytes, from, end, outcome }: FolderBatch): Promise<void> => {
    const name = `${topic}-${partition}`;
    // The printer may hold the bytes of a record until its next flush.
    const [batch] = splitBatches(new Uint8Array(bytes), name, nodeCrc32c);
    for (const record of await openBatch(batch!, name, nodeCompression))
      if (record.offset >= from && record.offset < end)
        await printer.print({ topic, partition, record }, outcome);
  };
  const { dataDir, partition: partitions, fromOffset, flushMode, kept: isKept } = options;
  const order = {
    directory: resolve(dataDir),
    topic,
    partitions,
    fromOffset,
    flushMode,
    isKept,
    onKeptLeftOut,
    print,
  };
  const problems = await runFolderExport(order).finally(() => printer.end());
  if (problems.length > 0) throw new CommandError(problems.join('; '));
}
