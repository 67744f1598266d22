/** `make image`: runs `docker build` with the version and the commit for the labels, and with the npm registry of this machine. */
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { version } from '../common/base/version.ts';

export interface ImageOptions {
  /** Repository and tag of the result. */
  readonly tag: string;
  /** True to hide the progress of the Docker command. */
  readonly quiet?: boolean;
}

const repository = dirname(import.meta.dirname);

/** The flags for the `ARG` lines of the Dockerfile. All are optional. */
export function buildArguments(): string[] {
  return Object.entries({
    VERSION: version,
    REVISION: output('git', ['rev-parse', 'HEAD']),
    NPM_CONFIG_REGISTRY: output('npm', ['config', 'get', 'registry']),
  }).flatMap(([name, value]) => (value ? ['--build-arg', `${name}=${value}`] : []));
}

export function buildImage({ tag, quiet = false }: ImageOptions): void {
  const args = ['build', ...(quiet ? ['--quiet'] : []), ...buildArguments(), '--tag', tag, repository];
  const built = spawnSync('docker', args, { stdio: 'inherit' });
  if (built.status !== 0) {
    throw new Error(built.error?.message ?? `docker build ended with ${built.status}`);
  }
}

/** Undefined if the command is missing or fails. */
function output(command: string, args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(command, args, { cwd: repository, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

if (import.meta.main) {
  try {
    buildImage({ tag: process.argv[2] ?? 'caudal:dev' });
  } catch (error) {
    console.error(`image: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
}
