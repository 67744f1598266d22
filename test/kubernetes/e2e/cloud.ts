/** Simulates what a cloud provides: a storage class, and the address of a load balancer. */
import { provisioner } from '../../support/kubernetes/volumes.ts';
import type { Kube } from './kube.ts';

/** The storage class that examples/kubernetes/production.yaml uses. */
export const fastClass: object = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'fast-ssd' },
  provisioner,
  volumeBindingMode: 'WaitForFirstConsumer',
};

export interface BrokerPod {
  readonly spec: {
    readonly priorityClassName: string;
    readonly containers: readonly { readonly resources: object }[];
  };
  readonly status: { readonly hostIP: string };
}

/** Gives the listener `outside` the address of the broker's node, which forwards to the broker like a load balancer. */
export async function giveAddress(kube: Kube): Promise<string> {
  await kube.wait('jsonpath={.status.hostIP}', 'pod/main-1-0');
  const { status } = await kube.get<BrokerPod>('pod/main-1-0');
  await kube.patchStatus('service/main-outside', { loadBalancer: { ingress: [{ ip: status.hostIP }] } });
  return status.hostIP;
}
