// Copies the folder of a partition, durably. It creates no links: the broker appends to the active segment, and the source must
// stay as Apache Kafka has left it.

import type { Disk } from '../../common/port/disk.ts';

const chunkBytes = 1 << 20;
/** Files that Apache Kafka was about to delete, or had not finished. */
const leftBehind = /\.(deleted|cleaned|swap|tmp)$/;

/** Rejects with DiskError. Returns the bytes copied. */
export async function copyFolder(disk: Disk, from: string, to: string): Promise<number> {
  disk.makeDirectory(to);
  let bytes = 0;
  for (const { name, directory } of disk.list(from)) {
    if (directory || leftBehind.test(name)) continue;
    bytes += await copyFile(disk, `${from}/${name}`, `${to}/${name}`);
  }
  await disk.syncDirectory(to);
  return bytes;
}

async function copyFile(disk: Disk, from: string, to: string): Promise<number> {
  const source = disk.open(from, 'read');
  try {
    const target = disk.open(to, 'create');
    try {
      const chunk = new Uint8Array(chunkBytes);
      let position = 0;
      for (;;) {
        const count = await source.read(chunk, position);
        if (count === 0) break;
        target.writeSync([chunk.subarray(0, count)], position);
        position += count;
      }
      await target.sync();
      return position;
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
}
