/**
 * Provides the base image of our Dockerfile in the local Docker engine. It uses the existing image, or pulls the official one.
 * Where no image registry is reachable, it builds an image from Debian's packages, this project's node binary and this machine's npm.
 * That image trusts the same authorities as this machine, so that it can use the same registry. Its root file system is cached.
 *
 * `node test/support/programs/images.ts [COMMAND ...]` provides the image, and runs the command while the engine is up.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { copyFile, cp, mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached } from '../cache.ts';
import { has, requirePackages } from './debian-package.ts';
import { docker, ensureDocker } from './docker-engine.ts';
import { usePlugin } from './docker-plugins.ts';
import { mustRun, run } from '../process.ts';

const dockerfile = readFileSync(join(import.meta.dirname, '../../../Dockerfile'), 'utf8');
export const baseImage: string = /^ARG NODE_IMAGE=(.+)$/m.exec(dockerfile)![1]!;

const baseDockerfile = `FROM debian:bookworm-slim
COPY . /usr/local
RUN useradd --uid 1000 --create-home node && ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
ENV NODE_EXTRA_CA_CERTS=/usr/local/authorities.pem
CMD ["node"]
`;

const pullTimeoutMs = 120_000;
const packages = ['ca-certificates', 'libatomic1', 'libstdc++6'];
/** Folders of Debian that a slim image leaves out. */
const dropped = ['usr/share/doc', 'usr/share/man', 'usr/share/locale', 'usr/share/info', 'var/lib/apt/lists'];

/** Makes sure that the engine has the base image, and that this process builds with BuildKit if it can. The engine must be running. */
export async function ensureBaseImage(): Promise<void> {
  const isThere =
    (await hasImage(baseImage)) ||
    (await run('docker', ['pull', '--quiet', baseImage], { timeoutMs: pullTimeoutMs })).code === 0;
  // The legacy builder works too, but is slow: it stores a layer for each step of each stage.
  if (await has('micromamba')) await usePlugin('buildx');
  if (!isThere) await makeBaseImage();
}

export async function hasImage(tag: string): Promise<boolean> {
  return (await run('docker', ['image', 'inspect', tag])).code === 0;
}

async function makeBaseImage(): Promise<void> {
  const folder = await cached('image-bookworm', packages.join(), makeRootFileSystem);
  const context = await mkdtemp(join(tmpdir(), 'caudal-base-image-'));
  try {
    await docker(['import', join(folder, 'rootfs.tar'), 'debian:bookworm-slim'], { timeoutMs: 120_000 });
    // The image gets the node binary that runs the broker in development.
    await cp(process.execPath, join(context, 'bin/node'));
    const npm = await realpath((await mustRun('sh', ['-c', 'command -v npm'])).stdout.toString().trim());
    await cp(join(npm, '../..'), join(context, 'lib/node_modules/npm'), {
      recursive: true,
      verbatimSymlinks: true,
    });
    const authorities = process.env['NODE_EXTRA_CA_CERTS'] ?? '/etc/ssl/certs/ca-certificates.crt';
    await copyFile(authorities, join(context, 'authorities.pem'));
    await writeFile(join(context, 'Dockerfile'), baseDockerfile);
    await docker(['build', '--quiet', '--tag', baseImage, context], { timeoutMs: 600_000 });
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}

async function makeRootFileSystem(folder: string): Promise<void> {
  await requirePackages('debootstrap');
  const root = join(folder, 'rootfs');
  await mkdir(root, { recursive: true });
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  const include = `--include=${packages.join()}`;
  await mustRun('debootstrap', ['--variant=minbase', include, 'bookworm', root], { env, timeoutMs: 600_000 });
  for (const path of dropped) {
    await rm(join(root, path), { recursive: true, force: true });
  }
  await run('chroot', [root, 'apt-get', 'clean'], { env });
  await mustRun('tar', ['-C', root, '-cf', join(folder, 'rootfs.tar'), '.'], { timeoutMs: 120_000 });
  await rm(root, { recursive: true, force: true });
}

if (import.meta.main) {
  const engine = await ensureDocker();
  try {
    await ensureBaseImage();
    const [command, ...args] = process.argv.slice(2);
    if (command !== undefined) {
      process.exitCode = spawnSync(command, args, { stdio: 'inherit' }).status ?? 1;
    }
  } finally {
    await engine.stop();
  }
}
