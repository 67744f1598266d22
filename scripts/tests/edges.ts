/**
 * The edges: expensive suites that test a small part of the project. CI leaves an edge out only if none of its
 * files has changed since it has passed. `test/passed.json` has the checksum of these files from that run.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reachedFiles } from './edge-files.ts';

export interface Edge {
  readonly suite: string;
  /** The programs that the suite runs, and the files that it reads. edge-files.ts adds their imports. */
  readonly uses: readonly string[];
  /** These files run in any case. TEST_LEFT_OUT tells them which edges the run leaves out. */
  readonly always: readonly string[];
}

const packageFiles = [
  'package.json',
  'package-lock.json',
  '.npmrc',
  'bin',
  'scripts/build.ts',
  'cli/launch.ts',
];
const imageFiles = ['Dockerfile', '.dockerignore', 'image', 'scripts/image*.ts', ...packageFiles];

export const edges: readonly Edge[] = [
  {
    suite: 'test/clients/console',
    uses: ['console', 'docs/operate/console.md', 'test/support/oidc', ...packageFiles],
    always: ['test/clients/console/pages.test.ts'],
  },
  {
    suite: 'test/kubernetes',
    uses: [
      'operator',
      'broker/admin',
      'helm',
      'crds',
      'examples',
      'Makefile',
      'docs/kubernetes',
      'docs/start/tutorial.md',
      'docs/migrate/strimzi.md',
      'test/support/kubernetes',
      ...imageFiles,
    ],
    // The first file then runs only one story. The others are cheap, and read the README, the runbook and the workflows.
    always: [
      'test/kubernetes/e2e/kubernetes.test.ts',
      'test/kubernetes/helm/chart.test.ts',
      'test/kubernetes/helm/mirror-alerts.test.ts',
      'test/kubernetes/workflows/workflows.test.ts',
    ],
  },
  {
    suite: 'test/clients/image',
    uses: [
      'examples/compose.yaml',
      'broker/process/*image*.ts',
      'broker/process/bitnami-*.ts',
      ...imageFiles,
    ],
    always: ['test/clients/image/image.test.ts'],
  },
  {
    suite: 'test/process/package',
    uses: [
      'cli/testing/testing.ts',
      'scripts/prepare.cjs',
      'docs/start/install.md',
      'systemd',
      ...packageFiles,
    ],
    always: ['test/process/package/bundle.test.ts', 'test/process/package/tarball.test.ts'],
  },
];

const recordFile = 'test/passed.json';

/** Covers the names and contents of the files, committed or not. It is undefined without Git. */
export function checksumOf({ suite, uses }: Edge, root: string): string | undefined {
  const files = reachedFiles([suite, ...uses], root);
  if (files.size === 0) return undefined;
  const hash = createHash('sha256');
  for (const path of [...files.keys()].sort()) {
    const content = files.get(path)!;
    hash.update(`${path}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex');
}

function passedChecksums(root: string): Record<string, string> {
  const path = join(root, recordFile);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>) : {};
}

export function hasPassed(edge: Edge, checksum: string | undefined, root: string): boolean {
  return checksum !== undefined && passedChecksums(root)[edge.suite] === checksum;
}

/** `checksum` is from the start of the run, so a change during the run does not count as tested. */
export function recordPass(edge: Edge, checksum: string, root: string): void {
  const checksums = { ...passedChecksums(root), [edge.suite]: checksum };
  writeFileSync(join(root, recordFile), `${JSON.stringify(checksums, Object.keys(checksums).sort(), 2)}\n`);
}
