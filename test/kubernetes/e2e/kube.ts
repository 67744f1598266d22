/**
 * kubectl and helm for the end-to-end tests, with one namespace for the resources under test and one for the operator. When a wait
 * times out, the error has the status of the resources and the log of the operator.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { ApiClient } from '../../../operator/kube/api-client.ts';
import { objectPath } from '../../../operator/kube/resource-path.ts';
import { KubeError, type ResourceType } from '../../../operator/runtime/kubernetes.ts';
import { helm, kubectl } from '../../support/kubernetes/tools.ts';
import { MachineFault } from '../../support/machine-fault.ts';
import { clientOf } from '../operator/administrator.ts';

const chart = fileURLToPath(new URL('../../../helm/caudal', import.meta.url));
/** Enough for a restart of three brokers on a busy machine. */
const waitSeconds = 300;
const pollMs = 250;
const podSeconds = 90;
const slackMs = 15_000;
const release = 'caudal';
/** Path to the end state of a pod's only container. A field and a closing brace must follow. */
const terminated = '{.status.containerStatuses[0].state.terminated';
const operatorDeployment = 'deployment/caudal';

export interface KubeOptions {
  readonly kubeconfig: string;
  readonly image: string;
  /** Namespace of the resources under test. */
  readonly namespace: string;
  readonly operatorNamespace: string;
}

/** The values of the chart for REPOSITORY:TAG, as `--set` takes them. */
export function imageValues(image: string): string {
  const colon = image.lastIndexOf(':');
  return `image.repository=${image.slice(0, colon)},image.tag=${image.slice(colon + 1)}`;
}

export class Kube {
  readonly #options: KubeOptions;
  readonly #api: ApiClient;
  #pods = 0;

  constructor(options: KubeOptions) {
    this.#options = options;
    this.#api = clientOf(options.kubeconfig).api;
  }

  get namespace(): string {
    return this.#options.namespace;
  }

  /** Runs kubectl in the namespace under test and returns its output. */
  async kubectl(args: readonly string[], input = ''): Promise<string> {
    const { kubeconfig, namespace } = this.#options;
    const timeoutMs = waitSeconds * 1000 + slackMs;
    const output = await kubectl(kubeconfig, ['--namespace', namespace, ...args], { input, timeoutMs });
    return output.stdout.toString();
  }

  async apply(...objects: readonly object[]): Promise<void> {
    await this.kubectl(['apply', '-f', '-'], objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  }

  async get<T>(name: string): Promise<T> {
    return JSON.parse(await this.kubectl(['get', name, '-o', 'json'])) as T;
  }

  /** Merges fields into the spec of a resource. */
  async patch(resource: string, spec: object): Promise<void> {
    await this.kubectl(['patch', resource, '--type=merge', '--patch', JSON.stringify({ spec })]);
  }

  /** Merges fields into its status, in place of a controller that the cluster lacks. */
  async patchStatus(resource: string, status: object): Promise<void> {
    const how = ['--subresource=status', '--type=merge', '--patch', JSON.stringify({ status })];
    await this.kubectl(['patch', resource, ...how]);
  }

  /** Returns an object as soon as it exists and `holds` is true. It asks without kubectl, since each process costs much CPU time. */
  async until<T>(
    type: ResourceType,
    name: string,
    holds: (object: T) => boolean | Promise<boolean>,
  ): Promise<T> {
    const path = objectPath(type, { namespace: this.namespace, name });
    const end = performance.now() + waitSeconds * 1000;
    let last: unknown;
    while (performance.now() < end) {
      try {
        const object = await this.#api.request<T & { status?: object }>({ method: 'GET', path });
        if (await holds(object)) return object;
        last = object.status;
      } catch (error) {
        if (!(error instanceof KubeError)) throw error;
        last = error.message;
      }
      await sleep(pollMs);
    }
    // A log of CI may keep only the first lines.
    const goal = holds.toString().replaceAll(/\s+/g, ' ');
    throw new Error(
      `${type.kind} ${name} does not reach ${goal}\nThe last answer: ${JSON.stringify(last)}\n${await this.describe()}`,
    );
  }

  /** Creates the namespace under test. It enforces the restricted Pod Security Standard. */
  async createNamespace(): Promise<void> {
    const { namespace } = this.#options;
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await this.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } });
  }

  /** Waits for a condition (`condition=Ready`, `jsonpath=...=...`, `delete`) of each of the resources. */
  async wait(what: string, ...resources: readonly string[]): Promise<void> {
    try {
      await this.kubectl(['wait', `--for=${what}`, ...resources, `--timeout=${waitSeconds}s`]);
    } catch (error) {
      const message = `${what} of ${resources.join(', ')}\n${await this.describe()}`;
      // Other waits may be for a program that reads records.
      const isSlow =
        /^(condition=(Ready|Available)|delete)$/.test(what) && String(error).includes('timed out waiting');
      throw isSlow
        ? new MachineFault('timeout', message, { cause: error })
        : new Error(message, { cause: error });
    }
  }

  /** Waits until the operator has observed the current generation of each resource. */
  async settled(...resources: readonly string[]): Promise<void> {
    for (const resource of resources) {
      const { metadata } = await this.get<{ metadata: { generation: number } }>(resource);
      await this.wait(`jsonpath={.status.observedGeneration}=${metadata.generation}`, resource);
    }
  }

  /** Runs a shell script in a pod of the image, with `caudal` in PATH. Returns its output. The Secret of a User is mounted at /secret. */
  async runPod(bootstrap: ClientPod['bootstrap'], script: string): Promise<string> {
    const name = `client-${++this.#pods}`;
    await this.apply(clientPod({ name, image: this.#options.image, bootstrap, script }));
    try {
      await this.kubectl([
        'wait',
        `pod/${name}`,
        `--for=jsonpath=${terminated}.reason}`,
        `--timeout=${podSeconds}s`,
      ]);
      const output = await this.kubectl(['logs', name]);
      const code = await this.kubectl(['get', 'pod', name, '-o', `jsonpath=${terminated}.exitCode}`]);
      if (code !== '0') {
        throw new Error(`\`${script}\` ended with ${code} in a pod:\n${output}`);
      }
      return output;
    } finally {
      await this.kubectl(['delete', 'pod', name, '--wait=false', '--ignore-not-found']);
    }
  }

  /** Installs the chart, or upgrades it to another image; returns when the operator is ready. */
  async install(image: string = this.#options.image, values: readonly string[] = []): Promise<void> {
    const set = ['--set', [imageValues(image), ...values].join(',')];
    await this.helm(['upgrade', '--install', release, chart, '--create-namespace', ...set, '--wait']);
  }

  /** Rolls the last upgrade back. Returns when that operator is ready. */
  async rollback(): Promise<void> {
    await this.helm(['rollback', release, '--wait']);
  }

  async uninstall(): Promise<void> {
    await this.helm(['uninstall', release, '--wait']);
  }

  async helm(args: readonly string[]): Promise<string> {
    const { kubeconfig, operatorNamespace } = this.#options;
    const flags = ['--namespace', operatorNamespace, '--timeout', `${waitSeconds}s`];
    const timeoutMs = 2 * waitSeconds * 1000;
    return (await helm(kubeconfig, [...args, ...flags], { timeoutMs })).stdout.toString();
  }

  /** Runs kubectl in the operator's namespace. */
  operator(args: readonly string[]): Promise<string> {
    return this.kubectl(['--namespace', this.#options.operatorNamespace, ...args]);
  }

  /** Waits until the Deployment of the operator is rolled out. */
  async operatorReady(): Promise<void> {
    await this.operator(['rollout', 'status', operatorDeployment, `--timeout=${waitSeconds}s`]);
  }

  /** The resources with their conditions and events, and the last log lines of the operator. */
  async describe(): Promise<string> {
    const tries: readonly Promise<string>[] = [
      this.kubectl(['get', 'caudal,pods,pvc', '-o', 'wide']),
      this.kubectl([
        'get',
        'caudal',
        '-o',
        'jsonpath={range .items[*]}{.kind} {.metadata.name} {.status.conditions}{"\\n"}{end}',
      ]),
      this.kubectl(['get', 'events', '--sort-by=.lastTimestamp']),
      this.operator(['logs', operatorDeployment, '--tail=30']),
    ];
    const outputs = tries.map((each) => each.catch(String));
    return (await Promise.all(outputs)).join('\n');
  }
}

interface ClientPod {
  readonly name: string;
  readonly image: string;
  readonly bootstrap: string | { readonly secret: string };
  readonly script: string;
}

function clientPod({ name, image, bootstrap, script }: ClientPod): object {
  const secrets = typeof bootstrap === 'string' ? [] : [bootstrap.secret];
  const address =
    typeof bootstrap === 'string'
      ? { value: bootstrap }
      : { valueFrom: { secretKeyRef: { name: bootstrap.secret, key: 'bootstrap.servers' } } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
      volumes: secrets.map((secretName) => ({ name: 'secret', secret: { secretName } })),
      containers: [
        {
          name: 'client',
          image,
          command: ['sh', '-ec', `PATH="$PATH:/opt/caudal/bin"\n${script}`],
          env: [{ name: 'CAUDAL_BOOTSTRAP_SERVERS', ...address }],
          volumeMounts: secrets.map(() => ({ name: 'secret', mountPath: '/secret' })),
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
        },
      ],
    },
  };
}
