/**
 * The image of the producer and the consumer in examples/kubernetes, built by `make example-image`. Its archive for the nodes is
 * cached until its inputs change.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { cached, stampOf } from '../../support/cache.ts';
import { docker, ensureDocker } from '../../support/programs/docker-engine.ts';
import { ensureBaseImage } from '../../support/programs/images.ts';
import { mustRun } from '../../support/process.ts';
import { root } from '../../support/repository.ts';

const limitMs = 300_000;

/** Name of the image in the example files. */
export const exampleImage = 'caudal-example:dev';

/** Returns the path of the archive. */
export async function exampleImageArchive(): Promise<string> {
  const inputs = globSync(
    ['examples/kubernetes/app/*', 'examples/tutorial/*.ts', 'package-lock.json', 'Makefile'],
    { cwd: root },
  );
  const stamp = await stampOf(
    inputs.toSorted().map((file) => join(root, file)),
    exampleImage,
  );
  const folder = await cached('e2e-example-image', stamp, async (into) => {
    const engine = await ensureDocker();
    try {
      await ensureBaseImage();
      const options = { cwd: root, timeoutMs: limitMs };
      await mustRun('make', ['example-image', `TAG=${exampleImage}`], options);
      await docker(['save', '--output', join(into, 'image.tar'), exampleImage], options);
    } finally {
      await engine.stop();
    }
  });
  return join(folder, 'image.tar');
}
