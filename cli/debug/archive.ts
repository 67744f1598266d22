/** Packs texts as a tar file in the ustar format, with gzip. Only their owner can read the unpacked files. */
import { posix } from 'node:path';
import { gzipSync } from 'node:zlib';

const blockBytes = 512;
const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, '0')}\0`;

function headerOf(path: string, bytes: number, timeMs: number): Buffer {
  const header = Buffer.alloc(blockBytes);
  header.write(posix.basename(path), 0, 100);
  // Mode, user, group, size and time.
  header.write(octal(0o600, 7) + octal(0, 7) + octal(0, 7), 100);
  header.write(octal(bytes, 11) + octal(Math.floor(timeMs / 1000), 11), 124);
  // The checksum counts its own field as spaces. The type 0 is a regular file.
  header.write('        0', 148);
  header.write('ustar', 257);
  header.write('00', 263);
  header.write(posix.dirname(path), 345, 155);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 6), 148);
  return header;
}

/** Makes a text of the user or of a server fit for one step of a path in the archive. */
export const pathStep = (text: string): string => text.slice(-80).replace(/^\.|[^\w.-]/g, '_');

/** Each file is compressed apart, which gzip allows. So no second copy of all texts is in memory. */
export function archiveOf(
  folder: string,
  files: Iterable<readonly [string, string]>,
  timeMs: number,
): Buffer {
  const members = Array.from(files, ([path, text]) => {
    const body = Buffer.from(text);
    const padding = Buffer.alloc((blockBytes - (body.length % blockBytes)) % blockBytes);
    return gzipSync(Buffer.concat([headerOf(`${folder}/${path}`, body.length, timeMs), body, padding]));
  });
  return Buffer.concat([...members, gzipSync(Buffer.alloc(2 * blockBytes))]);
}
