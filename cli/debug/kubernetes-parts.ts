/**
 * The parts of a debug bundle from Kubernetes. kubectl reads them, so each login of a kubeconfig works.
 *
 * Invariants: no Secret is requested. The output of foreign containers is left out, since it may have records.
 */
import { pathStep } from './archive.ts';
import { logLinesMax, type PartCollector } from './collector.ts';
import { settingsOfFile } from './local-parts.ts';
import { programOutput } from './program-output.ts';

export interface KubernetesPartOptions {
  readonly namespace: string;
  readonly context?: string;
  readonly operatorNamespace?: string;
}

interface ListedContainer {
  readonly name: string;
  readonly restartCount: number;
  readonly state?: { readonly running?: object; readonly terminated?: { message?: string } };
  readonly lastState?: { readonly terminated?: { message?: string } };
}

/** The fields that this file uses, of all kinds. */
interface ListedResource {
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly involvedObject?: {
    readonly name?: string;
    readonly apiVersion?: string;
    readonly fieldPath?: string;
  };
  readonly reason?: string;
  readonly spec?: {
    readonly containers?: readonly { readonly env?: readonly { readonly name: string }[] }[];
  };
  readonly status?: {
    readonly containerStatuses?: readonly ListedContainer[];
    readonly initContainerStatuses?: readonly ListedContainer[];
    readonly ephemeralContainerStatuses?: readonly ListedContainer[];
    images?: unknown;
  };
  readonly data?: Record<string, unknown>;
}

/** Each kind is a part, so that a missing right or a long list costs only that kind. */
export const ownKinds: readonly string[] = [
  'brokerbackups',
  'brokerclusters',
  'brokerpools',
  'consumergroups',
  'mirrors',
  'schemas',
  'topics',
  'users',
];
const labelledKinds = [
  'statefulsets',
  'deployments',
  'services',
  'poddisruptionbudgets',
  'networkpolicies',
  'ingresses',
];
/** Many clusters do not have these kinds. */
const optionalKinds = [
  'tlsroutes.gateway.networking.k8s.io',
  'routes.route.openshift.io',
  'certificates.cert-manager.io',
];
const ofClusters = '--selector=caudal.dev/cluster';
const ofSettings = '--selector=app.kubernetes.io/part-of=caudal,app.kubernetes.io/component=broker-settings';
const ofAnyOperator = '--selector=app.kubernetes.io/component=operator';
const ownContainers: ReadonlySet<string> = new Set(['broker', 'console', 'operator']);

/** Helm values can replace the labels that name Caudal, but the chart always sets this variable. */
const isOwnOperator = ({ spec }: ListedResource): boolean =>
  (spec?.containers ?? []).some(({ env = [] }) => env.some(({ name }) => name === 'CAUDAL_BROKER_IMAGE'));

function prepare({ status = {}, data = {} }: ListedResource): void {
  delete status.images;
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = status;
  for (const one of [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses]) {
    if (ownContainers.has(one.name)) continue;
    delete one.state?.terminated?.message;
    delete one.lastState?.terminated?.message;
  }
  for (const [name, text] of Object.entries(data)) data[name] = settingsOfFile(name, String(text));
}

function isOwnEvent(
  { involvedObject = {}, reason = '' }: ListedResource,
  clusters: readonly string[],
): boolean {
  const { name = '', apiVersion = '', fieldPath = '' } = involvedObject;
  const container = /\{(.*)\}/.exec(fieldPath)?.[1];
  // Events of probes and hooks quote their command and its output.
  if (container !== undefined && !ownContainers.has(container) && /Unhealthy|Probe|Hook/.test(reason))
    return false;
  // Names also find the Events of objects that are deleted.
  const isOf = (cluster: string): boolean =>
    `${name}-`.startsWith(`${cluster}-`) || name.startsWith(`data-${cluster}-`);
  return apiVersion.startsWith('caudal.dev/') || clusters.some(isOf);
}

export class KubernetesParts {
  readonly #parts: PartCollector;
  readonly #options: KubernetesPartOptions;

  constructor(parts: PartCollector, options: KubernetesPartOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  async collect(): Promise<void> {
    const { namespace, operatorNamespace } = this.#options;
    const here = `--namespace=${namespace}`;
    const operatorScope =
      operatorNamespace === undefined ? '--all-namespaces' : `--namespace=${operatorNamespace}`;
    const own = new Map(ownKinds.map((kind) => [kind, this.#list(kind, [`${kind}.caudal.dev`, here])]));
    const [clusters, pods, operators] = await Promise.all([
      own.get('brokerclusters')!,
      this.#list('pods', ['pods', here, ofClusters]),
      this.#list('operator-pods', ['pods', operatorScope, ofAnyOperator], isOwnOperator),
      this.#list('settings', ['configmaps', here, ofSettings]),
      // A claim that a person has made has no labels.
      this.#list('persistentvolumeclaims', ['persistentvolumeclaims', here]),
      this.#list('nodes', ['nodes']),
      this.#list('storageclasses', ['storageclasses']),
      ...[...labelledKinds, ...optionalKinds].map((kind) => this.#list(kind, [kind, here, ofClusters])),
      ...own.values(),
    ]);
    const names = [...clusters, ...pods].map(({ metadata }) => metadata.name);
    await Promise.all([
      this.#list('events', ['events', here], (event) => isOwnEvent(event, names)),
      ...[...operators, ...pods].map((pod) => this.#collectPod(pod)),
    ]);
  }

  #kubectl(args: readonly string[], signal: AbortSignal, mayAnswerNo = false): Promise<string> {
    const { context } = this.#options;
    return programOutput(
      'kubectl',
      context === undefined ? args : [`--context=${context}`, ...args],
      signal,
      mayAnswerNo,
    );
  }

  async #list(
    name: string,
    args: readonly string[],
    isWanted: (item: ListedResource) => boolean = () => true,
  ): Promise<readonly ListedResource[]> {
    const listed = await this.#parts.add(`kubernetes/${name}.json`, async (signal) => {
      const text = await this.#kubectl(['get', ...args, '--output=json'], signal).catch((error: unknown) => {
        if (optionalKinds.includes(name) && String(error).includes('have a resource type')) return undefined;
        throw error;
      });
      if (text === undefined) return undefined;
      const { items } = JSON.parse(text) as { items: ListedResource[] };
      for (const item of items) prepare(item);
      return items.filter(isWanted);
    });
    return listed ?? [];
  }

  async #collectPod({ metadata, status }: ListedResource): Promise<void> {
    const container = status?.containerStatuses?.find(({ name }) => ownContainers.has(name));
    if (container === undefined) return;
    const folder = `pods/${pathStep(metadata.name)}`;
    const target = [metadata.name, `--namespace=${metadata.namespace}`, `--container=${container.name}`];
    const logs = ['logs', ...target, `--tail=${logLinesMax}`];
    await this.#parts.add(`${folder}/current.log`, (signal) => this.#kubectl(logs, signal));
    if (container.restartCount > 0)
      await this.#parts.add(`${folder}/previous.log`, (signal) =>
        this.#kubectl([...logs, '--previous'], signal),
      );
    if (container.name !== 'broker' || container.state?.running === undefined) return;
    // The command finds its token in the pod. Only one runs at a time, because it shares the broker's memory limit.
    const check = ['exec', ...target, '--', '/opt/caudal/bin/caudal', 'check'];
    const timeout = `--timeout=${Math.ceil(this.#parts.timeoutMs / 2)}ms`;
    await this.#parts.add(`${folder}/metrics.txt`, (signal) =>
      this.#kubectl([...check, 'metrics', timeout], signal),
    );
    for (const name of ['ready', 'recovered', 'bucket'])
      await this.#parts.add(
        `${folder}/${name}.json`,
        async (signal) =>
          JSON.parse(
            await this.#kubectl([...check, name, timeout, '--output=json'], signal, true),
          ) as unknown,
      );
  }
}
