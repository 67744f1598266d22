/**
 * The programs on the PATH of the runbook's cases. All of them are in the image, which test/clients/image/scripts.test.ts confirms. So a
 * step fails if it needs Java, curl or the clone.
 */
import { existsSync, readFileSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { temporaryFolder } from '../../support/process.ts';

const root = join(import.meta.dirname, '../../..');

/** The part of the base image, Debian with Node, that the page or the `caudal` script may use. */
const ofBaseImage = [
  'bash',
  'cat',
  'cp',
  'flock',
  'grep',
  'ls',
  'mv',
  'node',
  'readlink',
  'rm',
  'sh',
  'xargs',
];

/** The links that image/install.sh puts on the PATH, with their targets in this clone. */
const installed = new Map(
  Array.from(
    readFileSync(join(root, 'image/install.sh'), 'utf8').matchAll(
      /^link \/opt\/caudal\/(\S+) \/usr\/(?:local\/)?bin\/(\S+)$/gm,
    ),
    ([, target, name]) => [name!, join(root, target!)],
  ),
);

export const imagePrograms: readonly string[] = [...ofBaseImage, ...installed.keys()];

function onThisMachine(name: string): string {
  const places = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, name));
  const path = name === 'node' ? process.execPath : places.find((place) => existsSync(place));
  if (path === undefined) throw new Error(`this machine has no ${name}`);
  return path;
}

/** Returns a new folder with these programs. The caller removes it. */
export async function imagePath(names: readonly string[] = imagePrograms): Promise<string> {
  const folder = await temporaryFolder('path');
  for (const name of names) await symlink(installed.get(name) ?? onThisMachine(name), join(folder, name));
  return folder;
}
