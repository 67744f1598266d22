/** Runs one-time tasks for the Jobs before an installation and an uninstall. They need no lease, and write without a fence. */
import { MetricRegistry } from '../../common/base/metrics.ts';
import { systemClock } from '../../common/os/clock.ts';
import { systemTimers } from '../../common/os/timers.ts';
import { version } from '../../common/base/version.ts';
import { installationLabel } from '../api/v1alpha1/group.ts';
import { ApiClient } from '../kube/api-client.ts';
import { KubeClient } from '../kube/kube-client.ts';
import { ListWatch, type ListWatchOptions } from '../kube/list-watch.ts';
import { HttpsTransport } from '../os/https-transport.ts';
import { chooseAccess } from '../os/access-choice.ts';
import type { KubeConfigChoice } from '../os/kube-config.ts';
import type { UninstallDeps } from '../runtime/installation/uninstall-cleanup.ts';
import { type Installation, installationsOf } from '../runtime/installation/installations.ts';
import { isGone, KubeError, type KubeObject, type ResourceType } from '../runtime/kubernetes.ts';
import { allNamespaces } from '../runtime/object-store.ts';
import { leases } from '../runtime/resources.ts';

/** Selects the Kubernetes cluster and its namespaces; empty means all. */
type Scope = KubeConfigChoice & { readonly namespaces: readonly string[] };

const seriesMax = 1000;

/**
 * Runs `task` with a client for the API server, and closes the client afterwards. Rejects with KubeConfigError or the error of
 * `task`.
 */
export async function withKubernetes(
  given: Scope,
  task: (deps: UninstallDeps) => Promise<void>,
): Promise<void> {
  const access = await chooseAccess({ file: given.file, context: given.context });
  const transport = new HttpsTransport({ access, userAgent: `caudal-operator/${version}` });
  const clocks = { clock: systemClock, timers: systemTimers };
  const api = new ApiClient({ ...clocks, transport, metrics: new MetricRegistry(seriesMax) });
  const scopes = given.namespaces.length === 0 ? [allNamespaces] : given.namespaces;
  try {
    await task({
      ...clocks,
      kubernetes: new KubeClient(api),
      list: async (type) =>
        (await Promise.all(scopes.map((namespace) => listAll(api, type, { namespace })))).flat(),
      installations: () => installations(api),
      say: (line) => process.stdout.write(`${line}\n`),
    });
  } finally {
    transport.close();
  }
}

async function installations(api: ApiClient): Promise<readonly Installation[]> {
  try {
    return installationsOf(
      await listAll(api, leases, { namespace: allNamespaces, label: installationLabel }),
    );
  } catch (error) {
    if (isGone(error)) return [];
    throw error;
  }
}

async function listAll(
  api: ApiClient,
  type: ResourceType,
  scope: ListWatchOptions,
): Promise<readonly KubeObject[]> {
  const { signal } = new AbortController();
  const pages = new ListWatch(api, type, scope);
  const objects: KubeObject[] = [];
  try {
    let next: string | undefined;
    do {
      const page = await pages.page(next, signal);
      objects.push(...page.items);
      next = page.next;
    } while (next !== undefined);
  } catch (error) {
    if (!(error instanceof KubeError && error.status === 404)) throw error;
  }
  return objects;
}
