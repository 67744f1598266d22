/** The resource types that the operator reads and writes, and the interfaces of its own kinds. */
import type { BrokerBackupSpec, BrokerBackupStatus } from '../api/v1alpha1/broker-backup.ts';
import type { BrokerClusterSpec, BrokerClusterStatus } from '../api/v1alpha1/broker-cluster.ts';
import type { BrokerPoolSpec, BrokerPoolStatus } from '../api/v1alpha1/broker-pool.ts';
import type { ConsumerGroupSpec, ConsumerGroupStatus } from '../api/v1alpha1/consumer-group.ts';
import type { Kind } from '../api/kind.ts';
import { apiVersion } from '../api/v1alpha1/group.ts';
import {
  brokerBackupKind,
  brokerClusterKind,
  brokerPoolKind,
  consumerGroupKind,
  mirrorKind,
  schemaKind,
  topicKind,
  userKind,
} from '../api/v1alpha1/kinds.ts';
import type { MirrorSpec, MirrorStatus } from '../api/v1alpha1/mirror.ts';
import type { SchemaSpec, SchemaStatus } from '../api/v1alpha1/schema-resource.ts';
import type { TopicSpec, TopicStatus } from '../api/v1alpha1/topic.ts';
import type { UserSpec, UserStatus } from '../api/v1alpha1/user.ts';
import type { KubeObject, ResourceType } from './kubernetes.ts';

export interface BrokerCluster extends KubeObject {
  readonly spec: BrokerClusterSpec;
  readonly status?: BrokerClusterStatus;
}

export interface BrokerPool extends KubeObject {
  readonly spec: BrokerPoolSpec;
  readonly status?: BrokerPoolStatus;
}

export interface BrokerBackup extends KubeObject {
  readonly spec: BrokerBackupSpec;
  readonly status?: BrokerBackupStatus;
}

export interface Topic extends KubeObject {
  readonly spec: TopicSpec;
  readonly status?: TopicStatus;
}

export interface ConsumerGroup extends KubeObject {
  readonly spec: ConsumerGroupSpec;
  readonly status?: ConsumerGroupStatus;
}

export interface User extends KubeObject {
  readonly spec: UserSpec;
  readonly status?: UserStatus;
}

export interface SchemaResource extends KubeObject {
  readonly spec: SchemaSpec;
  readonly status?: SchemaStatus;
}

export interface MirrorResource extends KubeObject {
  readonly spec: MirrorSpec;
  readonly status?: MirrorStatus;
}

const namespaced = (version: string, kind: string, plural: string): ResourceType => ({
  apiVersion: version,
  kind,
  plural,
  namespaced: true,
});

const own = ({ kind, plural }: Kind): ResourceType => namespaced(apiVersion, kind, plural);

export const brokerClusters: ResourceType = own(brokerClusterKind);
export const brokerPools: ResourceType = own(brokerPoolKind);
export const brokerBackups: ResourceType = own(brokerBackupKind);
export const topics: ResourceType = own(topicKind);
export const consumerGroups: ResourceType = own(consumerGroupKind);
export const users: ResourceType = own(userKind);
export const schemas: ResourceType = own(schemaKind);
export const mirrors: ResourceType = own(mirrorKind);

export const pods: ResourceType = namespaced('v1', 'Pod', 'pods');
export const services: ResourceType = namespaced('v1', 'Service', 'services');
export const configMaps: ResourceType = namespaced('v1', 'ConfigMap', 'configmaps');
export const secrets: ResourceType = namespaced('v1', 'Secret', 'secrets');
export const serviceAccounts: ResourceType = namespaced('v1', 'ServiceAccount', 'serviceaccounts');
export const volumeClaims: ResourceType = namespaced('v1', 'PersistentVolumeClaim', 'persistentvolumeclaims');
export const snapshotGroup = 'snapshot.storage.k8s.io';
export const volumeSnapshots: ResourceType = namespaced(
  `${snapshotGroup}/v1`,
  'VolumeSnapshot',
  'volumesnapshots',
);
export const certificates: ResourceType = namespaced('cert-manager.io/v1', 'Certificate', 'certificates');
export const statefulSets: ResourceType = namespaced('apps/v1', 'StatefulSet', 'statefulsets');
export const deployments: ResourceType = namespaced('apps/v1', 'Deployment', 'deployments');
export const disruptionBudgets: ResourceType = namespaced(
  'policy/v1',
  'PodDisruptionBudget',
  'poddisruptionbudgets',
);
export const networkPolicies: ResourceType = namespaced(
  'networking.k8s.io/v1',
  'NetworkPolicy',
  'networkpolicies',
);
export const ingresses: ResourceType = namespaced('networking.k8s.io/v1', 'Ingress', 'ingresses');
export const httpRoutes: ResourceType = namespaced('gateway.networking.k8s.io/v1', 'HTTPRoute', 'httproutes');
export const tlsRoutes: ResourceType = namespaced('gateway.networking.k8s.io/v1', 'TLSRoute', 'tlsroutes');
/** The Gateway API has the version v1 of TLSRoute since its release 1.5. */
export const earlyTlsRoutes: ResourceType = {
  ...tlsRoutes,
  apiVersion: 'gateway.networking.k8s.io/v1alpha2',
};
export const openShiftRoutes: ResourceType = namespaced('route.openshift.io/v1', 'Route', 'routes');
export const leases: ResourceType = namespaced('coordination.k8s.io/v1', 'Lease', 'leases');
export const events: ResourceType = namespaced('events.k8s.io/v1', 'Event', 'events');
export const nodes: ResourceType = { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false };
export const persistentVolumes: ResourceType = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  namespaced: false,
};
export const definitions: ResourceType = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};
