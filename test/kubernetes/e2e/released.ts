/** The chart and the image of a release, from the git history. Its own Dockerfile builds the image, once per machine. */
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cached } from '../../support/cache.ts';
import { mustRun } from '../../support/process.ts';
import { docker, ensureDocker } from '../../support/programs/docker-engine.ts';
import { baseImage, ensureBaseImage } from '../../support/programs/images.ts';
import { root } from '../../support/repository.ts';

export interface Released {
  /** The folder of the chart. */
  readonly chart: string;
  /** Name of the image in pods. */
  readonly image: string;
  /** The image as a file for the nodes. */
  readonly archive: string;
}

async function saveImage(source: string, image: string, archive: string): Promise<void> {
  const registry = (await mustRun('npm', ['config', 'get', 'registry'])).stdout.toString().trim();
  const limits = { timeoutMs: 600_000 };
  const engine = await ensureDocker();
  try {
    await ensureBaseImage();
    // A machine without an image registry has only today's base image, and not the patch release of Node that the old Dockerfile names.
    const values = [
      '--build-arg',
      `NPM_CONFIG_REGISTRY=${registry}`,
      '--build-arg',
      `NODE_IMAGE=${baseImage}`,
    ];
    await docker(['build', '--quiet', ...values, '--tag', image, source], limits);
    await docker(['save', '--output', archive, image], limits);
  } finally {
    await engine.stop();
  }
}

export async function released(commit: string): Promise<Released> {
  const name = commit.slice(0, 8);
  const image = `caudal.test/caudal:release-${name}`;
  const folder = await cached(`e2e-release-${name}`, commit, async (into) => {
    const source = join(into, 'source');
    const tar = `${source}.tar`;
    await mkdir(source);
    await mustRun('git', ['archive', '--output', tar, commit, '.', ':!test', ':!bench'], { cwd: root });
    await mustRun('tar', ['-xf', tar, '-C', source]);
    await saveImage(source, image, join(into, 'image.tar'));
    await rename(join(source, 'helm/caudal'), join(into, 'chart'));
    for (const path of [source, tar]) await rm(path, { recursive: true });
  });
  return { chart: join(folder, 'chart'), image, archive: join(folder, 'image.tar') };
}
