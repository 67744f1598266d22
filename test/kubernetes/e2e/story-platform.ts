/**
 * One Kubernetes cluster for several stories, each with a namespace of its own. On this machine, it has a node in each of three zones, and
 * a fourth one in the first zone. Only pods with `onDoomedNode` run on the fourth, so its loss disturbs no other story.
 */
import assert from 'node:assert/strict';
import { hostLabel } from '../../../operator/broker-cluster/objects/names.ts';
import type { ClusterOptions } from '../../support/kubernetes/cluster.ts';
import { kubectl } from '../../support/kubernetes/tools.ts';
import { Kube, type KubeOptions } from './kube.ts';
import { type Platform, platform } from './platform.ts';

export const zones: readonly string[] = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];
export const doomedNode = 'node-4';
export const operatorNamespace = 'caudal-e2e-operator';
const taint = 'caudal.test/doomed';

/** Fields of a pod that prefers the doomed node. */
export const onDoomedNode: object = {
  tolerations: [{ key: taint, operator: 'Exists' }],
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        {
          weight: 100,
          preference: { matchExpressions: [{ key: hostLabel, operator: 'In', values: [doomedNode] }] },
        },
      ],
    },
  },
};

export class StoryPlatform {
  /** All namespaces that were asked for. */
  readonly namespaces: Set<string> = new Set([operatorNamespace]);
  #environment: Platform | undefined;

  get environment(): Platform {
    assert.ok(this.#environment, 'the cluster has started');
    return this.#environment;
  }

  async start(options: Pick<ClusterOptions, 'audit'> = {}): Promise<void> {
    this.#environment = await platform({ nodes: 4, zones, ...options });
    const { cluster, kubeconfig } = this.#environment;
    if (cluster !== undefined)
      await kubectl(kubeconfig, ['taint', 'node', doomedNode, `${taint}:NoSchedule`]);
  }

  optionsOf(namespace: string): KubeOptions {
    this.namespaces.add(namespace);
    return { ...this.environment, namespace, operatorNamespace };
  }

  kube(namespace: string): Kube {
    return new Kube(this.optionsOf(namespace));
  }

  async stop(): Promise<void> {
    await this.#environment?.stop();
  }
}
