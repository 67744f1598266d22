/**
 * Simulates nodes and a storage provisioner for an API server that has none. Pods are bound to a node, start, become ready or
 * crash, and stop when they are deleted. Claims get volumes, which can grow. A `PodModel` runs the content of a pod.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { clusterLabel } from '../../../operator/api/v1alpha1/group.ts';
import { tokensFile, tokensKey } from '../../../operator/broker-cluster/objects/names.ts';
import type {
  ConfigMap,
  Pod,
  PersistentVolumeClaim,
} from '../../../operator/broker-cluster/objects/objects.ts';
import { objectPath } from '../../../operator/kube/resource-path.ts';
import {
  keyOf,
  KubeError,
  type KubeObject,
  type ResourceType,
} from '../../../operator/runtime/kubernetes.ts';
import { configMaps, nodes, pods, secrets, volumeClaims } from '../../../operator/runtime/resources.ts';
import { type Secret, textsOf } from '../../../operator/runtime/secrets.ts';
import type { Administrator } from './administrator.ts';
import {
  isPreflight,
  settingsKeyOf,
  startedPod,
  type StartedPod,
} from '../../sim/operator/memory-workloads.ts';

const nodeName = 'node-a';
const pauseMs = 300;
/** Must be much shorter than the time after which Kubernetes regards a silent node as lost. */
const heartbeatMs = 2000;
/** Pause before a container that exited is started again. */
const restartMs = 5000;
/** A storage class whose claims never get a volume. */
export const missingClass = 'missing';
const hostIp = '192.0.2.1';
export const volumes: ResourceType = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  namespaced: false,
};
const storageClasses: ResourceType = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
  namespaced: false,
};

export interface NodePod extends StartedPod {
  /** The uid of the claim. A recreated claim has the same name, but another uid and another volume. */
  readonly claim: string;
  /** Content of the mounted file with the tokens of the admin port. */
  readonly adminTokens: string;
}

export interface ContainerState {
  readonly isReady: boolean;
  /** Error message of a container that exited. */
  readonly problem: string | undefined;
}

export interface PodModel {
  /** Starts the content of a pod and resolves when it serves. Resolves to the error message if it exits at once. */
  start(pod: NodePod): string | undefined | Promise<string | undefined>;
  /** For content that needs other pods: `start` resolves at once, and this tells what became of it. */
  stateOf?(ip: string): ContainerState;
  /** Stops it. Resolves when it has exited. */
  stop(ip: string): void | Promise<void>;
}

/** A pod that was started on the node. */
interface Started extends ContainerState {
  readonly pod: NodePod;
  readonly restarts: number;
  /** Time at which the container was started. */
  readonly at: number;
}

export class NodeStandIn {
  /** Errors of the API server, without conflicts and missing objects. */
  readonly refusals: string[] = [];
  readonly #administrator: Administrator;
  readonly #model: PodModel;
  readonly #podIp: (pod: number) => string;
  readonly #started = new Map<string, Started>();
  /** Pods that are starting or stopping, by uid. */
  readonly #busy = new Map<string, Promise<void>>();
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;
  #pods = 0;

  /** `podIp` returns the address of the n-th pod. The default addresses are not reachable. */
  constructor(
    administrator: Administrator,
    model: PodModel,
    podIp: (pod: number) => string = (pod) => `10.1.0.${pod}`,
  ) {
    this.#administrator = administrator;
    this.#model = model;
    this.#podIp = podIp;
  }

  async start(): Promise<void> {
    const labels = { 'topology.kubernetes.io/zone': 'zone-a' };
    await this.#administrator.create<KubeObject>(nodes, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: nodeName, labels },
    });
    await this.#beat();
    await this.#administrator.create<KubeObject>(storageClasses, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: {
        name: 'standard',
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner: 'test.example.com/none',
      allowVolumeExpansion: true,
    } as KubeObject);
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    await Promise.all(this.#busy.values());
    for (const { pod } of this.#started.values()) await this.#model.stop(pod.ip);
  }

  async #run(): Promise<void> {
    let beaten = performance.now();
    while (!this.#stop.signal.aborted) {
      if (performance.now() - beaten > heartbeatMs) {
        beaten = performance.now();
        await this.#noted(() => this.#beat());
      }
      await sleep(pauseMs);
      await this.#noted(async () => {
        for (const claim of await this.#administrator.list<PersistentVolumeClaim>(volumeClaims))
          await this.#provision(claim);
      });
      await this.#noted(() => this.#lookAtPods());
    }
  }

  /** Reports the node as ready. Kubernetes sets the pods of a silent node to not ready. */
  async #beat(): Promise<void> {
    const ready = { type: 'Ready', status: 'True', lastHeartbeatTime: new Date().toISOString() };
    const key = { namespace: '', name: nodeName };
    await this.#administrator.patch(nodes, key, {
      part: 'status',
      patch: { status: { conditions: [ready] } },
    });
  }

  /** Runs `work`. After a conflict or for a missing object, the next round tries again; other errors are recorded. */
  async #noted(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      if (error.status !== 404 && error.status !== 409) this.refusals.push(error.message);
    }
  }

  async #lookAtPods(): Promise<void> {
    const present = await this.#administrator.list<Pod>(pods);
    for (const pod of present) this.#alone(pod.metadata.uid ?? '', () => this.#look(pod));
    const uids = new Set(present.map(({ metadata: { uid = '' } }) => uid));
    for (const uid of this.#started.keys()) if (!uids.has(uid)) this.#alone(uid, () => this.#end(uid));
  }

  /** Runs one task at a time for each pod, and different pods concurrently. */
  #alone(uid: string, work: () => Promise<void>): void {
    if (this.#busy.has(uid)) return;
    this.#busy.set(
      uid,
      this.#noted(work).finally(() => this.#busy.delete(uid)),
    );
  }

  async #end(uid: string): Promise<void> {
    const started = this.#started.get(uid);
    if (started === undefined) return;
    await this.#model.stop(started.pod.ip);
    this.#started.delete(uid);
  }

  async #provision(claim: PersistentVolumeClaim): Promise<void> {
    const { name, namespace = '', uid = '' } = claim.metadata;
    const storage = claim.spec.resources?.requests?.['storage'];
    if (claim.spec.storageClassName === missingClass) return;
    if (claim.spec.volumeName === undefined) {
      const volume = {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: `pv-${uid}` },
        spec: {
          capacity: { storage },
          accessModes: ['ReadWriteOnce'],
          persistentVolumeReclaimPolicy: 'Retain',
          storageClassName: claim.spec.storageClassName,
          claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid },
          hostPath: { path: '/nowhere' },
        },
      };
      if ((await this.#administrator.find(volumes, { namespace: '', name: `pv-${uid}` })) === undefined)
        await this.#administrator.create<KubeObject>(volumes, volume);
      return;
    }
    if (claim.status?.capacity === undefined || claim.status.capacity['storage'] === storage) return;
    await this.#administrator.patch(
      volumes,
      { namespace: '', name: claim.spec.volumeName },
      { patch: { spec: { capacity: { storage } } } },
    );
    await this.#administrator.patch(volumeClaims, keyOf(claim), {
      part: 'status',
      patch: { status: { capacity: { storage }, conditions: null } },
    });
  }

  async #look(pod: Pod): Promise<void> {
    const { uid = '', namespace = '', name } = pod.metadata;
    if (pod.metadata.deletionTimestamp !== undefined) {
      await this.#end(uid);
      await this.#administrator.delete(pods, pod, { gracePeriodSeconds: 0, preconditions: { uid } });
    } else if (pod.spec?.nodeName === undefined) {
      const claim = { namespace, name: `data-${name}` };
      const found = await this.#administrator.find<PersistentVolumeClaim>(volumeClaims, claim);
      if (found !== undefined && found.spec.volumeName === undefined) return;
      const target = { apiVersion: 'v1', kind: 'Node', name: nodeName };
      const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name, namespace }, target };
      await this.#administrator.api.request({
        method: 'POST',
        path: `${objectPath(pods, keyOf(pod))}/binding`,
        body,
      });
    } else await this.#runPod(pod);
  }

  /** Starts the pod, or starts it again after it exited. Then corrects its status if that differs. */
  async #runPod(pod: Pod): Promise<void> {
    if (isPreflight(pod)) return this.#runToEnd(pod);
    const { uid = '' } = pod.metadata;
    const before = this.#started.get(uid);
    if (before === undefined) {
      const content = await this.#contentOf(pod);
      if (content === undefined) return;
      await this.#start(uid, content, 0);
    } else if (before.problem !== undefined && performance.now() - before.at > restartMs)
      await this.#start(uid, before.pod, before.restarts + 1);
    const started = this.#started.get(uid);
    if (started === undefined) return;
    const now = { ...started, ...this.#model.stateOf?.(started.pod.ip) };
    this.#started.set(uid, now);
    await this.#report(pod, now);
  }

  async #runToEnd(pod: Pod): Promise<void> {
    if (pod.status?.phase === 'Succeeded') return;
    const state = { terminated: { exitCode: 0 } };
    const container = { name: 'broker', image: 'x', imageID: 'x', ready: false, restartCount: 0, state };
    const status = { phase: 'Succeeded', containerStatuses: [container] };
    await this.#administrator.patch(pods, keyOf(pod), { part: 'status', patch: { status } });
  }

  /** The settings and the volume of a pod. Undefined while they do not exist. */
  async #contentOf(pod: Pod): Promise<NodePod | undefined> {
    const { namespace = '', name } = pod.metadata;
    const settingsKey = settingsKeyOf(pod);
    if (settingsKey.name === '') return undefined;
    const settings = await this.#administrator.find<ConfigMap>(configMaps, settingsKey);
    const claim = await this.#administrator.find<PersistentVolumeClaim>(volumeClaims, {
      namespace,
      name: `data-${name}`,
    });
    const cluster = { namespace, name: pod.metadata.labels?.[clusterLabel] ?? '' };
    const adminTokens = textsOf(await this.#administrator.find<Secret>(secrets, tokensKey(cluster)))[
      tokensFile
    ];
    if (settings === undefined || claim === undefined || adminTokens === undefined) return undefined;
    const ip = this.#podIp(++this.#pods);
    return { ...startedPod(pod, { ip, hostIp, settings }), claim: claim.metadata.uid ?? '', adminTokens };
  }

  async #start(uid: string, pod: NodePod, restarts: number): Promise<void> {
    const problem = await this.#model.start(pod);
    this.#started.set(uid, { pod, restarts, problem, isReady: problem === undefined, at: performance.now() });
  }

  async #report(pod: Pod, { pod: { ip }, restarts, problem, isReady }: Started): Promise<void> {
    const ready = isReady ? 'True' : 'False';
    const restartCount = problem === undefined ? restarts : restarts + 1;
    const { podIP, conditions = [], containerStatuses: [shown] = [] } = pod.status ?? {};
    const shownReady = conditions.find(({ type }) => type === 'Ready')?.status;
    if (podIP === ip && shownReady === ready && shown?.restartCount === restartCount) return;
    const container = {
      name: 'broker',
      image: 'x',
      imageID: 'x',
      ready: isReady,
      restartCount,
      state: problem === undefined ? { running: {} } : { waiting: { reason: 'CrashLoopBackOff' } },
      lastState:
        problem === undefined ? {} : { terminated: { exitCode: 1, message: `caudal: ${problem}\n` } },
    };
    const status = {
      phase: 'Running',
      podIP: ip,
      podIPs: [{ ip }],
      hostIP: hostIp,
      hostIPs: [{ ip: hostIp }],
      conditions: [{ type: 'Ready', status: ready }],
      containerStatuses: [container],
    };
    await this.#administrator.patch(pods, keyOf(pod), { part: 'status', patch: { status } });
  }
}
