/**
 * The programs of a Kubernetes cluster, installed or built once into the cache. With micromamba, they come from conda-forge within
 * seconds. Without it, or when it fails, they are built from their Go modules: about twelve minutes on two cores. CoreDNS is always
 * built, with few plugins. Each built program is a cache entry of its own.
 *
 * `node test/support/kubernetes/binaries.ts [NAME...]` prepares all or some of them.
 */
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cached, stampOf } from '../cache.ts';
import { mustRun } from '../process.ts';
import { compilerEnvironment, quickBuild } from '../programs/go.ts';

/** The conda-forge package that contains all programs of Kubernetes itself. */
const condaPackage = 'kubernetes-server=1.34.3';
const installLimitMs = 5 * 60_000;

/** The version that a built API server reports. The modules in control-plane/go.mod have the same version. */
const version = 'v1.34.4';
const buildLimitMs = 40 * 60_000;
const here = dirname(fileURLToPath(import.meta.url));

interface Source {
  /** Folder of the Go module, relative to this file. */
  readonly module: string;
  readonly target: string;
}

const controlPlane = (name: string): Source => ({
  module: 'control-plane',
  target: `k8s.io/kubernetes/cmd/${name}`,
});

export type KubernetesProgram =
  'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kubelet' | 'kube-proxy' | 'coredns';

const sources: Readonly<Record<KubernetesProgram, Source>> = {
  'kube-apiserver': controlPlane('kube-apiserver'),
  'kube-controller-manager': controlPlane('kube-controller-manager'),
  'kube-scheduler': controlPlane('kube-scheduler'),
  kubelet: controlPlane('kubelet'),
  'kube-proxy': controlPlane('kube-proxy'),
  coredns: { module: 'dns', target: '.' },
};

/** All programs, in build order. */
export const kubernetesPrograms: readonly KubernetesProgram[] = Object.keys(sources) as KubernetesProgram[];

/** Returns the path of a program. Installs or builds it if it is not in the cache. */
export async function kubernetesBinary(name: KubernetesProgram): Promise<string> {
  const installed = sources[name].module === 'control-plane' ? await installedPrograms() : undefined;
  return installed === undefined ? builtBinary(name) : join(installed, name);
}

let installation: Promise<string | undefined> | undefined;

/** The folder of the programs from conda-forge, or undefined if they cannot be installed on this machine. */
function installedPrograms(): Promise<string | undefined> {
  installation ??= install().catch((error: Error) => {
    process.stderr.write(`builds Kubernetes, because conda-forge cannot be used: ${error.message}\n`);
    return undefined;
  });
  return installation;
}

async function install(): Promise<string> {
  const folder = await cached('kubernetes-installed', condaPackage, async (into) => {
    const packages = join(into, 'packages');
    const target = ['--root-prefix', packages, '--prefix', join(into, 'programs')];
    const source = ['--override-channels', '--channel', 'conda-forge', condaPackage];
    await mustRun('micromamba', ['create', '--yes', '--quiet', ...target, ...source], {
      timeoutMs: installLimitMs,
    });
    await rm(packages, { recursive: true, force: true });
  });
  return join(folder, 'programs', 'bin');
}

async function builtBinary(name: KubernetesProgram): Promise<string> {
  const { module, target } = sources[name];
  const folder = join(here, module);
  const files = ['go.mod', 'go.sum', ...(target === '.' ? ['main.go'] : [])];
  const flags = ['-buildvcs=false', ...quickBuild, '-ldflags', `-s -w ${versionFlags()}`];
  const stamp = await stampOf(
    files.map((file) => join(folder, file)),
    flags.join(' '),
  );
  const built = await cached(`kubernetes-${name}`, stamp, async (into) => {
    await mustRun('nice', ['go', 'build', ...flags, '-o', join(into, name), target], {
      cwd: folder,
      env: { ...compilerEnvironment, CGO_ENABLED: '0' },
      timeoutMs: buildLimitMs,
    });
  });
  return join(built, name);
}

function versionFlags(): string {
  const [major, minor] = version.slice(1).split('.');
  const values = { gitVersion: version, gitMajor: major, gitMinor: minor };
  return Object.entries(values)
    .map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`)
    .join(' ');
}

if (import.meta.main) {
  const asked = process.argv.slice(2);
  for (const name of kubernetesPrograms.filter((each) => asked.length === 0 || asked.includes(each))) {
    process.stdout.write(`${await kubernetesBinary(name)}\n`);
  }
}
