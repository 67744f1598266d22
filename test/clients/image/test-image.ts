/** The image that the tests of this folder run. It stays in the engine, so that the next build reuses its layers. */
import { version } from '../../../common/base/version.ts';
import { buildImage } from '../../../scripts/image.ts';
import { type DockerEngine, ensureDocker } from '../../support/programs/docker-engine.ts';
import { ensureBaseImage } from '../../support/programs/images.ts';

/** The tag is a version, because Testcontainers for Node reads it as one. */
export const testImage: string = `caudal-test:${version}`;
/** Includes the first build, and the wait while other files have the engine. */
export const imageTimeoutMs = 900_000;

/** The caller must stop the engine. */
export async function engineWithImage(): Promise<DockerEngine> {
  const engine = await ensureDocker();
  try {
    await ensureBaseImage();
    buildImage({ tag: testImage, quiet: true });
    return engine;
  } catch (error) {
    await engine.stop();
    throw error;
  }
}
