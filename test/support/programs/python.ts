/** A Python environment with the clients of conformance/drivers/python/requirements.txt, made once and cached. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cached, stampOf } from '../cache.ts';
import { mustRun } from '../process.ts';

const here = dirname(fileURLToPath(import.meta.url));

/** The folder of the Python drivers. */
export const pythonDrivers: string = join(here, '../../clients/conformance/drivers/python');

/** The interpreter of the environment. */
export const pythonInterpreter = (): Promise<string> =>
  pythonWith('python', join(pythonDrivers, 'requirements.txt'));

/** The interpreter of another cached environment, with the packages of a requirements.txt. */
export async function pythonWith(name: string, requirements: string): Promise<string> {
  const folder = await cached(name, await stampOf([requirements]), async (target) => {
    await mustRun('python3', ['-m', 'venv', target], { timeoutMs: 120_000 });
    const pip = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', '-r', requirements];
    await mustRun(join(target, 'bin/python'), pip, { timeoutMs: 600_000 });
  });
  return join(folder, 'bin/python');
}
