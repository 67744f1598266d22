/**
 * The BrokerCluster controller on a real API server, under an account with the rules of the Helm chart. Nodes and brokers are simulated.
 * A test file has one such fixture.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { systemClock } from '../../../common/os/clock.ts';
import { systemRandom } from '../../../common/os/random.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import type { ConditionType } from '../../../operator/api/v1alpha1/conditions.ts';
import { createBrokerClusterController } from '../../../operator/broker-cluster/controller.ts';
import type { Pod, StatefulSet } from '../../../operator/broker-cluster/objects/objects.ts';
import { HttpsTransport } from '../../../operator/os/https-transport.ts';
import { accessByKubeConfig } from '../../../operator/os/kube-config.ts';
import { OperatorProcess } from '../../../operator/process/operator-process.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import type { KubeObject, ResourceType } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  pods,
  statefulSets,
} from '../../../operator/runtime/resources.ts';
import { type ApiServer, apiServer } from '../../support/kubernetes/api-server.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { until as pollUntil } from '../../support/until.ts';
import { operatorRules } from '../helm/rights.ts';
import { Administrator } from './administrator.ts';
import { withSecrets } from '../../sim/operator/cluster-fixture.ts';
import { MemoryAcls } from '../../sim/operator/memory-acls.ts';
import { MemoryBrokers } from '../../sim/operator/memory-brokers.ts';
import { NodeStandIn, type PodModel } from './node-stand-in.ts';
import { RecordedKubernetes } from './recorded-kubernetes.ts';

export const skip: string | false = await skipWithoutApiServer();

export const namespaces: ResourceType = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};

let server: ApiServer;
export let administrator: Administrator;
let node: NodeStandIn;
let operator: OperatorProcess;
let transport: HttpsTransport;
let folder: string;
export let recorded: RecordedKubernetes;
export const brokers: MemoryBrokers = new MemoryBrokers();
export const complaints: string[] = [];

/** Namespaces whose brokers are ready only while two of them run. */
export const withQuorum: Set<string> = new Set();

function podModel(): PodModel {
  const running = new Map<string, { readonly namespace: string; readonly problem: string | undefined }>();
  return {
    start(pod) {
      const problem = brokers.start(pod);
      running.set(pod.ip, { namespace: pod.volume.split('/')[0]!, problem });
      return problem;
    },
    stateOf(ip) {
      const { namespace, problem } = running.get(ip)!;
      const peers = [...running.values()].filter((other) => other.namespace === namespace);
      return { problem, isReady: problem === undefined && (!withQuorum.has(namespace) || peers.length > 1) };
    },
    stop(ip) {
      running.delete(ip);
      brokers.stop(ip);
    },
  };
}

function startOperator(kubeconfig: string): void {
  const access = accessByKubeConfig({ file: kubeconfig, context: undefined });
  transport = new HttpsTransport({ access, userAgent: 'caudal-operator' });
  const complain = (message: string, fields?: object): void => {
    complaints.push(`${message} ${JSON.stringify(fields)}`);
  };
  const logger = { ...silentLogger, warn: complain, error: complain };
  operator = new OperatorProcess(
    { transport, clock: systemClock, timers: systemTimers, random: systemRandom, logger },
    {
      namespaces: [],
      lease: { namespace: 'default', name: 'operator' },
      identity: 'the-operator',
      createControllers: (deps) => {
        recorded = new RecordedKubernetes(deps.kubernetes);
        return [
          createBrokerClusterController({
            ...withSecrets({ ...deps, kubernetes: recorded, admin: brokers }),
            groupAcls: new MemoryAcls(),
            defaultImage: 'caudal:1',
            operatorVersion: '1.2.3',
            adminClients: { operator: { podSelector: {} } },
          }),
        ];
      },
      onLost: complain,
    },
  );
  operator.start();
}

export async function startFixture(): Promise<void> {
  if (skip !== false) return;
  folder = await temporaryFolder('operator');
  server = await apiServer();
  administrator = new Administrator(server);
  await administrator.installKinds();
  const kubeconfig = join(folder, 'kubeconfig');
  await administrator.account(kubeconfig, operatorRules());
  node = new NodeStandIn(administrator, podModel());
  await node.start();
  startOperator(kubeconfig);
}

export async function stopFixture(): Promise<void> {
  if (skip !== false) return;
  try {
    await operator.stop();
    transport.close();
    await node.stop();
    administrator.close();
  } finally {
    await server.stop();
    await removeFolder(folder);
  }
}

/** The message of a timeout has the last complaints and refusals, which usually tell the cause. */
export function until(what: string, look: () => Promise<boolean>): Promise<void> {
  const message = (): string => [what, ...complaints.slice(-5), ...node.refusals.slice(-5)].join('\n');
  return pollUntil(message, look, { pauseMs: 100 });
}

export async function makeNamespace(name: string): Promise<KubeObject> {
  const enforce = 'pod-security.kubernetes.io/enforce';
  const labels = { [enforce]: 'restricted', [`${enforce}-version`]: 'latest' };
  return administrator.create<KubeObject>(namespaces, {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels },
  });
}

type Spec = Partial<BrokerCluster['spec']>;

export class Cluster {
  readonly key: { readonly namespace: string; readonly name: string };

  constructor(namespace: string, name = 'main') {
    this.key = { namespace, name };
  }

  async create(spec: Spec): Promise<void> {
    const { apiVersion } = brokerClusters;
    const cluster = { apiVersion, kind: 'BrokerCluster', metadata: this.key, spec };
    await administrator.create<KubeObject>(brokerClusters, cluster);
  }

  async edit(spec: object): Promise<void> {
    await administrator.patch(brokerClusters, this.key, { patch: { spec } });
  }

  async read(): Promise<BrokerCluster> {
    const cluster = await administrator.find<BrokerCluster>(brokerClusters, this.key);
    assert.ok(cluster);
    return cluster;
  }

  async condition(type: ConditionType): Promise<string> {
    const { metadata, status } = await this.read();
    const condition = conditionOf(status?.conditions, type);
    const current = status?.observedGeneration === metadata.generation;
    return current ? `${condition?.status} ${condition?.reason}` : 'of an older generation';
  }

  async becomes(wanted: string, type: ConditionType = 'Ready'): Promise<void> {
    await until(
      `${this.key.namespace}: ${type} ${wanted}`,
      async () => (await this.condition(type)) === wanted,
    );
  }

  async pod(): Promise<Pod> {
    const found = await administrator.find<Pod>(pods, { ...this.key, name: `${this.key.name}-1-0` });
    assert.ok(found);
    return found;
  }

  async statefulSet(): Promise<StatefulSet | undefined> {
    return administrator.find<StatefulSet>(statefulSets, { ...this.key, name: `${this.key.name}-1` });
  }

  async inForce(name: string): Promise<string | null | undefined> {
    return brokers.valueOf((await this.pod()).status?.podIP ?? '', name);
  }
}
