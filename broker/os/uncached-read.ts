// Reads a file from the device with O_DIRECT, so that the page cache neither answers nor grows. The kernel first writes dirty
// pages of the range back. On ext4 and XFS, a write to the same file waits for the read. So each system call reads little.

import * as fs from 'node:fs';
import { isOutOfFiles } from '../../common/port/disk.ts';
import { allocateAligned, blockBytes } from './aligned-memory.ts';
import { diskErrorOf, errnoOf, withDiskErrors } from './disk-errors.ts';

const pieceBytes = 256 << 10;

/** Aligned memory is costly to allocate, so the next read takes it over. */
let spareMemory: WeakRef<Uint8Array> | undefined;

function openDirect(descriptor: number, path: string): number | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    // The path may name another file by now. This link leads to the open one, also after its deletion.
    return fs.openSync(`/proc/self/fd/${descriptor}`, fs.constants.O_RDONLY | fs.constants.O_DIRECT);
  } catch (error) {
    const diskError = diskErrorOf(path, error);
    if (isOutOfFiles(diskError)) throw diskError;
    return undefined;
  }
}

const readPiece = (descriptor: number, into: Uint8Array, position: number): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.read(descriptor, into, 0, into.byteLength, position, (error, count) =>
      error === null ? resolve(count) : reject(error),
    );
  });

/** Like `DiskFile.read`. Returns undefined if the system or the file system lacks O_DIRECT. */
export async function readDirect(
  { descriptor, path }: { readonly descriptor: number; readonly path: string },
  into: Uint8Array,
  position: number,
): Promise<number | undefined> {
  const direct = openDirect(descriptor, path);
  if (direct === undefined) return undefined;
  const memory = spareMemory?.deref() ?? allocateAligned(pieceBytes + blockBytes);
  spareMemory = undefined;
  try {
    let total = 0;
    while (total < into.byteLength) {
      const skipped = (position + total) % blockBytes;
      const wanted = Math.min(into.byteLength - total, pieceBytes);
      const blocks = memory.subarray(0, Math.ceil((skipped + wanted) / blockBytes) * blockBytes);
      const count = await readPiece(direct, blocks, position + total - skipped);
      if (count <= skipped) break;
      const piece = blocks.subarray(skipped, Math.min(count, skipped + wanted));
      into.set(piece, total);
      total += piece.byteLength;
    }
    return total;
  } catch (error) {
    // The device rejects this memory or block size.
    if (errnoOf(error) === 'EINVAL') return undefined;
    throw diskErrorOf(path, error);
  } finally {
    spareMemory = new WeakRef(memory);
    withDiskErrors(path, () => fs.closeSync(direct));
  }
}
