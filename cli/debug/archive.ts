/** Packs texts as a tar file with gzip. Only their owner can read the unpacked files. */
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';

/** Makes a text of the user or of a server fit for one step of a path in the archive. */
export const pathStep = (text: string): string => text.slice(-80).replace(/^\.|[^\w.-]/g, '_');

/** Each file waits until gzip has taken the one before it. So no second copy of all texts is in memory. */
export async function archiveOf(
  folder: string,
  files: Iterable<readonly [string, string]>,
  mtime: Date,
): Promise<Buffer> {
  const tar = pack();
  const fill = async (): Promise<void> => {
    // The pipeline reports the error of an entry.
    for (const [path, text] of files)
      await new Promise((done) => tar.entry({ name: `${folder}/${path}`, mode: 0o600, mtime }, text, done));
    tar.finalize();
  };
  const gzip = createGzip();
  const [archive] = await Promise.all([buffer(gzip), pipeline(tar, gzip), fill()]);
  return archive;
}
