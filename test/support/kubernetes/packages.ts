/**
 * The Debian packages for Kubernetes in tests. An API server needs a few of them; nodes need all of them and root. If a package is
 * missing, tests are skipped with a reason; REQUIRE_ALL_CLIENTS=1 turns the skip into a failure.
 */
import { has, skipWithoutPackages } from '../programs/debian-package.ts';
import { skipBecause, skipWithout } from '../toolchain.ts';

/** The reason to skip tests that need an API server, or false. */
export async function skipWithoutApiServer(): Promise<string | false> {
  // Without micromamba, the programs of Kubernetes are built with Go.
  const noPrograms = (await has('micromamba')) ? false : await skipWithout('go');
  return noPrograms || skipWithoutPackages('etcd-server', 'openssl');
}

/** The reason to skip tests that need a cluster with nodes, or false. */
export async function skipWithoutCluster(): Promise<string | false> {
  if (process.getuid?.() !== 0) {
    return skipBecause('nodes of a cluster are namespaces, which only root can create');
  }
  const ofNodes = [
    'containerd',
    'runc',
    'containernetworking-plugins',
    'iptables',
    'conntrack',
    'iproute2',
  ] as const;
  // CoreDNS is always built.
  return (await skipWithout('go')) || (await skipWithoutPackages(...ofNodes)) || skipWithoutApiServer();
}
