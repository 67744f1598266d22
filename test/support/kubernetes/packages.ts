/**
 * The Debian packages for Kubernetes in tests. An API server needs a few of them; nodes need all of them and root. If a package is
 * missing, tests are skipped with a reason; REQUIRE_ALL_CLIENTS=1 turns the skip into a failure.
 */
import { commandProbe, has, installPackage, type Probe } from '../programs/debian-package.ts';
import { skipWithout } from '../toolchain.ts';

const forApiServer: Readonly<Record<string, Probe>> = {
  'etcd-server': ['etcd', '--version'],
  openssl: ['openssl', 'version'],
};

const forNodes: Readonly<Record<string, Probe>> = {
  containerd: ['containerd', '--version'],
  runc: commandProbe('runc'),
  'containernetworking-plugins': ['test', '-x', '/usr/lib/cni/ptp'],
  iptables: commandProbe('iptables'),
  conntrack: commandProbe('conntrack'),
  iproute2: commandProbe('ip'),
};

export function installApiServerPackages(): Promise<void> {
  return install(forApiServer);
}

export async function installNodePackages(): Promise<void> {
  await install(forApiServer);
  await install(forNodes);
}

/** The reason to skip tests that need an API server, or false. */
export async function skipWithoutApiServer(): Promise<string | false> {
  // Without micromamba, the programs of Kubernetes are built with Go.
  const noPrograms = (await has('micromamba')) ? false : await skipWithout('go');
  const installable = process.getuid?.() === 0 && (await has('apt-get'));
  if (noPrograms !== false || installable || (await has('etcd'))) {
    return noPrograms;
  }
  return skipBecause('an API server needs etcd, which only root on Debian can install');
}

/** The reason to skip tests that need a cluster with nodes, or false. */
export async function skipWithoutCluster(): Promise<string | false> {
  if (process.getuid?.() !== 0) {
    return skipBecause('nodes of a cluster are namespaces, which only root can create');
  }
  // CoreDNS is always built.
  return (await skipWithout('go')) || skipWithoutApiServer();
}

function skipBecause(reason: string): string {
  if (process.env['REQUIRE_ALL_CLIENTS'] === '1') {
    throw new Error(reason);
  }
  return reason;
}

async function install(packages: Readonly<Record<string, Probe>>): Promise<void> {
  for (const [name, probe] of Object.entries(packages)) {
    await installPackage(name, probe);
  }
}
