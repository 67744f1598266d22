/** The Debian packages that tests and benchmarks need. None of them installs a package: `.ci/install` does. */
import { mustRun, run } from '../process.ts';
import { skipBecause } from '../toolchain.ts';

/** A command or a file of each package. */
const signs = {
  conntrack: 'conntrack',
  containerd: 'containerd',
  'containernetworking-plugins': '/usr/lib/cni/ptp',
  debootstrap: 'debootstrap',
  'docker.io': 'dockerd',
  e2fsprogs: 'mkfs.ext4',
  'etcd-server': 'etcd',
  fish: 'fish',
  iproute2: 'ip',
  iptables: 'iptables',
  openssl: 'openssl',
  'qemu-system-x86': 'qemu-system-x86_64',
  runc: 'runc',
  xfsprogs: 'xfs_io',
  zsh: 'zsh',
} as const;

export type DebianPackage = keyof typeof signs;

/** Finds a command in PATH, /usr/sbin or /sbin. */
export async function has(command: string): Promise<boolean> {
  const script = `PATH="$PATH:/usr/sbin:/sbin"; command -v ${command}`;
  const output = await run('sh', ['-c', script]).catch(() => undefined);
  return output?.code === 0;
}

/** Names the missing packages in a sentence. Returns false if all are installed. */
async function lackOf(packages: readonly DebianPackage[]): Promise<string | false> {
  const missing: string[] = [];
  for (const name of packages) if (!(await has(signs[name]))) missing.push(name);
  return missing.length > 0 && `this machine lacks ${missing.join(', ')}`;
}

/** The reason to skip tests that need these packages, or false. */
export async function skipWithoutPackages(...packages: readonly DebianPackage[]): Promise<string | false> {
  const lack = await lackOf(packages);
  return lack !== false && skipBecause(lack);
}

/** For code that cannot skip. */
export async function requirePackages(...packages: readonly DebianPackage[]): Promise<void> {
  const lack = await lackOf(packages);
  if (lack !== false) throw new Error(`${lack}; on Debian, .ci/install installs all that the tests need`);
}

/** Downloads a package and unpacks it into `folder`. That starts no service, and needs no root. */
export async function unpackPackage(name: string, folder: string): Promise<void> {
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const inFolder = (command: string): readonly [string, readonly string[]] => [
    'sh',
    ['-c', `cd "$1" && ${command}`, 'sh', folder],
  ];
  const options = { env, timeoutMs: 300_000 };
  const first = await run(...inFolder(`apt-get download -qq ${name}`), options);
  if (first.code !== 0) {
    await run('apt-get', ['update', '-qq'], options);
    await mustRun(...inFolder(`apt-get download -qq ${name}`), options);
  }
  await mustRun(...inFolder(`dpkg-deb -x ${name}_*.deb . && rm ${name}_*.deb`), options);
}
