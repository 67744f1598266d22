/** Size of the segments in the folder of a partition, while the broker may delete some of them. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The active segment is the last one. A segment that is deleted meanwhile has size 0. */
export async function segmentSizesIn(folder: string): Promise<number[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.log')).sort();
  return Promise.all(
    names.map((name) =>
      stat(join(folder, name)).then(
        ({ size }) => size,
        (error: NodeJS.ErrnoException) => {
          if (error.code !== 'ENOENT') throw error;
          return 0;
        },
      ),
    ),
  );
}

export const logBytesIn = async (folder: string): Promise<number> =>
  (await segmentSizesIn(folder)).reduce((sum, size) => sum + size, 0);
