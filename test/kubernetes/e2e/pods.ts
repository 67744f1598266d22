/** Finds the pods of the broker and of the operator, disturbs them, and waits until they are replaced. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { claimName } from '../../../operator/broker-cluster/objects/names.ts';
import { pods } from '../../../operator/runtime/resources.ts';
import type { ClusterNode } from '../../support/kubernetes/node.ts';
import type { Kube } from './kube.ts';
import type { Platform } from './platform.ts';
import { clusterName } from './resources.ts';

const outageMs = 60_000;
const operatorPods = ['pods', '--selector', 'app.kubernetes.io/component=operator'];

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName: string; readonly containers: readonly { readonly image: string }[] };
  readonly status: {
    readonly podIP: string;
    readonly containerStatuses: readonly { readonly containerID: string; readonly restartCount: number }[];
  };
}

export const brokerPod = (kube: Kube): Promise<Pod> => kube.get<Pod>(`pod/${clusterName}-1-0`);

/** The pod of the operator that is not terminating. */
export async function operatorPod(kube: Kube): Promise<Pod> {
  const { items } = JSON.parse(await kube.operator(['get', ...operatorPods, '-o', 'json'])) as {
    items: Pod[];
  };
  const [pod, ...others] = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  assert.ok(pod, 'the operator has a pod');
  assert.equal(others.length, 0, 'the operator has one pod');
  return pod;
}

/** The node that a pod runs on. */
export function nodeOf(pod: Pod, { cluster }: Platform): ClusterNode {
  const node = cluster?.nodes.find(({ name }) => name === pod.spec.nodeName);
  assert.ok(node, `${pod.metadata.name} is on a node`);
  return node;
}

/** Waits until another pod has replaced this pod of the broker, and is ready. */
export async function replaced(kube: Kube, { metadata }: Pod): Promise<void> {
  await kube.until<Pod>(pods, metadata.name, (pod) => pod.metadata.uid !== metadata.uid);
  await kube.wait('condition=Ready', `pod/${metadata.name}`);
}

/** Like the snapshot of a storage system: the whole volume at one moment, without the broker's knowledge. */
export async function takeSnapshot(pod: Pod, environment: Platform, snapshot: string): Promise<void> {
  const claim = { namespace: pod.metadata.namespace, name: claimName(pod.metadata.name) };
  await nodeOf(pod, environment).whilePaused(pod.status.containerStatuses[0]?.containerID ?? '', async () =>
    environment.cluster?.volumes.snapshot(claim, snapshot),
  );
}

/** Kills the operator. Its Deployment starts another one. */
export async function killOperator(kube: Kube): Promise<void> {
  await kube.operator(['delete', ...operatorPods, '--grace-period=0', '--force']);
}

/** Runs `work` while no packet of the operator arrives, which lasts at least a minute. */
export async function whileOperatorIsCutOff(
  kube: Kube,
  environment: Platform,
  work: () => Promise<void>,
): Promise<void> {
  const operator = await operatorPod(kube);
  const node = nodeOf(operator, environment);
  const rule = ['FORWARD', '--source', operator.status.podIP, '--jump', 'DROP'];
  await node.exec(['iptables', '--insert', ...rule]);
  try {
    await Promise.all([work(), sleep(outageMs)]);
  } finally {
    await node.exec(['iptables', '--delete', ...rule]);
  }
}
