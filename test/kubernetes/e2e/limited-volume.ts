/**
 * A volume of 96Mi with a real limit: a tmpfs on a node, which ends with that node. A story takes the place of the storage driver, and
 * enlarges the file system when the claim asks for it.
 */
import { randomBytes } from 'node:crypto';
import kafkajs from 'kafkajs';

import { hostLabel } from '../../../operator/broker-cluster/objects/names.ts';
import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { requestOf } from '../../../operator/broker-cluster/volume-growth.ts';
import type { ConditionType } from '../../../operator/api/v1alpha1/conditions.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters, volumeClaims } from '../../../operator/runtime/resources.ts';
import type { ClusterNode } from '../../support/kubernetes/node.ts';
import type { Kube } from './kube.ts';
import { clusterName } from './resources.ts';

const claim = `data-${clusterName}-1-0`;
export const className = 'limited';
const path = '/var/lib/limited-volume';

export const storageClass: object = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: className },
  provisioner: 'kubernetes.io/no-provisioner',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};

export const volumeOn = ({ name }: ClusterNode): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: className },
  spec: {
    capacity: { storage: '96Mi' },
    accessModes: ['ReadWriteOnce'],
    storageClassName: className,
    local: { path },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: 'In', values: [name] }] }],
      },
    },
  },
});

async function usedShare(node: ClusterNode): Promise<number> {
  const { stdout } = (await node.exec(['stat', '--file-system', '--format=%a %b', path])) as {
    stdout: Buffer;
  };
  const [free, total] = stdout.toString().split(' ').map(Number);
  return 1 - free! / total!;
}

/** Writes until the volume has this share of used space, and returns the number of records. */
export async function fill(node: ClusterNode, bootstrap: string, share: number): Promise<number> {
  const producer = new kafkajs.Kafka({
    brokers: bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
  }).producer();
  await producer.connect();
  let records = 0;
  try {
    for (; (await usedShare(node)) < share; records++)
      await producer.send({ topic: 'bulk', messages: [{ value: randomBytes(900_000) }] });
  } finally {
    await producer.disconnect();
  }
  return records;
}

export const untilReason = (kube: Kube, type: ConditionType, reason: string): Promise<unknown> =>
  kube.until<BrokerCluster>(
    brokerClusters,
    clusterName,
    ({ status }) => conditionOf(status?.conditions, type)?.reason === reason,
  );

export const untilRequest = (kube: Kube, size: string): Promise<unknown> =>
  kube.until<PersistentVolumeClaim>(volumeClaims, claim, (found) => requestOf(found) === size);

export async function grant(kube: Kube, node: ClusterNode, sizeMi: number): Promise<void> {
  await untilRequest(kube, `${sizeMi}Mi`);
  await node.exec(['mount', '-o', `remount,size=${sizeMi}m`, path]);
  await kube.patchStatus(`pvc/${claim}`, { capacity: { storage: `${sizeMi}Mi` } });
  await untilReason(kube, 'StorageHasRoom', 'EnoughRoom');
  await untilReason(kube, 'StorageMatches', 'AsAsked');
}

export async function mountVolume(node: ClusterNode): Promise<void> {
  await node.exec(['mkdir', '-p', path]);
  await node.exec(['mount', '-t', 'tmpfs', '-o', 'size=96m', 'tmpfs', path]);
}
