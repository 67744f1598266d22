// Makes room for the writes of a start on a full disk. The broker can then serve its data, and topics can be
// deleted. The reserve of the metadata log goes first, and then kept records.

import { isNoSpace } from '../../common/port/disk.ts';
import { LogDirError } from '../log/files/log-dir.ts';
import { removeOldestEntry } from '../log/kept/entry-files.ts';
import type { BrokerPorts } from '../ports.ts';
import { metadataFolderName } from './metadata-log/metadata-folder.ts';
import { removeReserve } from './metadata-log/metadata-reserve.ts';

interface DataFolder {
  readonly ports: Pick<BrokerPorts, 'disk' | 'logger' | 'crc32c' | 'timers'>;
  readonly directory: string;
}

/** Repeats `step` while it finds the disk full and something can be removed. Rejects like `step`. */
export async function withSpace<Result>(
  { ports, directory }: DataFolder,
  step: (isRepeated: boolean) => Promise<Result>,
): Promise<Result> {
  for (let isRepeated = false; ; isRepeated = true) {
    try {
      return await step(isRepeated);
    } catch (error) {
      if (!isNoSpace(error instanceof LogDirError ? error.cause : error)) throw error;
      if (removeReserve(ports.disk, `${directory}/${metadataFolderName}`))
        ports.logger.warn('the disk is full; the start uses the reserve of the metadata log', { directory });
      else if (!(await removeOldestEntry({ ...ports, directory }, ports.timers.budget))) throw error;
    }
  }
}
