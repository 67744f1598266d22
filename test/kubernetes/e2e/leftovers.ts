/** Finds everything of Caudal on a cluster, in given namespaces or by name, and removes it. */
import assert from 'node:assert/strict';
import { kinds as ownKinds } from '../../../operator/api/v1alpha1/kinds.ts';
import type { Kube } from './kube.ts';

const definitions = ownKinds.map(({ plural }) => `${plural}.caudal.dev`);

/** Objects that Kubernetes creates in each namespace, and objects that expire. */
const notOurs =
  /^(Event|ConfigMap\s+\S+\s+kube-root-ca\.crt|ServiceAccount\s+\S+\s+default|PodMetrics|NodeMetrics)\b/;

/** One line each, `KIND NAMESPACE NAME`, sorted. */
export async function inventory(kube: Kube, namespaces: readonly string[]): Promise<string[]> {
  const kinds = await kube.kubectl(['api-resources', '--verbs=list', '-o', 'name']);
  const columns = 'custom-columns=K:.kind,S:.metadata.namespace,N:.metadata.name';
  const list = ['get', kinds.trim().split('\n').join(), '--all-namespaces', '--no-headers', '-o', columns];
  const lines = (await kube.kubectl(list)).split('\n').map((line) => line.trim().split(/\s+/).join(' '));
  const ours = lines.filter((line) => {
    const [, namespace = '', name = ''] = line.split(' ');
    return namespaces.includes(namespace) || name.includes('caudal');
  });
  return ours.filter((line) => !notOurs.test(line)).toSorted();
}

/**
 * Fails if Caudal is installed or the namespaces exist. The tests delete the definitions at the end, and this would delete the
 * resources of all users. `found` is the inventory.
 */
export function assertNotInstalled(found: readonly string[], namespaces: readonly string[]): void {
  const occupants = found.filter(
    (line) => line.endsWith('.caudal.dev') || namespaces.some((name) => line.split(' ').includes(name)),
  );
  const removal = `kubectl delete namespace ${namespaces.join(' ')}; kubectl delete crd ${definitions.join(' ')}`;
  assert.deepEqual(occupants, [], `the cluster has Caudal already; after helm uninstall: ${removal}`);
}

/** Removes the namespaces with all that is in them, then the definitions. The chart must be uninstalled. */
export async function removeAll(kube: Kube, namespaces: readonly string[]): Promise<void> {
  await kube.kubectl(['delete', 'namespace', ...namespaces, '--ignore-not-found', '--timeout=200s']);
  await kube.kubectl(['delete', 'crd', ...definitions, '--ignore-not-found']);
}
