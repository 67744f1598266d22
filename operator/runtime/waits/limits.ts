/**
 * All reasons for which a resource may be `Reconciling`. Each has a time limit, and the cure that `Stalled`
 * names after it. A reason that is not in this table does not compile as a wait.
 */
import type { Wait } from '../../api/v1alpha1/conditions.ts';

export type WaitReason =
  | 'Applying'
  | 'ApplyingConfiguration'
  | 'BrokerLost'
  | 'BrokerUnavailable'
  | 'ClaimTerminating'
  | 'ClusterDeleting'
  | 'ClusterNotFound'
  | 'ClusterNotReady'
  | 'Connecting'
  | 'Creating'
  | 'Deleting'
  | 'DeletionBlocked'
  | 'DeletionRefused'
  | 'FormerSecret'
  | 'Migrating'
  | 'NodeNotReady'
  | 'NotEnoughReplicas'
  | 'PartitionsOffline'
  | 'PodTerminating'
  | 'Preflight'
  | 'PreparingRepair'
  | 'Promoting'
  | 'PromotionBlocked'
  | 'PromotionGivenUp'
  | 'ResetWaiting'
  | 'Restarting'
  | 'Restoring'
  | 'Securing'
  | 'Shrinking'
  | 'SourceUnreachable'
  | 'Starting'
  | 'StorageError'
  | 'TakingSnapshots'
  | 'TurningOff'
  | 'Unschedulable'
  | 'Updating'
  | 'VolumePending'
  | 'WaitingForAddress'
  | 'WaitingForCertificate'
  | 'WaitingForOwner'
  | 'WaitingForReference'
  | 'WaitingForRoute';

const checkCluster = 'Run kubectl describe brokercluster, and follow its conditions.';
const checkOperator = 'The log of the operator has the request that fails.';
const checkBrokers = 'Run caudal cluster status, and repair the brokers that it names.';
const checkMoves =
  'Run caudal cluster status. Replicas move only to brokers that serve and have free space. Repair those, or undo the change of the spec.';
const checkSource =
  'Correct source.bootstrapServers, or the network between the pods and the source cluster.';

/** Minutes without progress, and the cure. */
const limits: Readonly<Record<WaitReason, readonly [number, string]>> = {
  // BrokerCluster
  Applying: [10, 'Look for a finalizer or a webhook that holds an object of the cluster, and remove it.'],
  ApplyingConfiguration: [
    10,
    'Stop the program that reverts these settings, or check the logs of the brokers.',
  ],
  BrokerLost: [10, 'Bring the node back, or repair the other brokers that caudal cluster status names.'],
  ClaimTerminating: [10, 'Look for the pods and finalizers that hold the claim: kubectl describe pvc.'],
  Migrating: [60, checkMoves],
  NodeNotReady: [15, 'Repair the node, or replace it.'],
  PodTerminating: [5, 'Repair the node of the pod, or remove the finalizer that holds the pod.'],
  Preflight: [10, 'Remove the cause in the Events of the preflight pod, or undo the change of the spec.'],
  PreparingRepair: [
    10,
    'Remove the cause that kubectl describe shows for the pod of the broker or of the repair.',
  ],
  Restarting: [30, checkBrokers],
  Restoring: [60, 'Check the logs of the brokers, and their access to the bucket or the snapshots.'],
  Securing: [30, 'Approve the update, or add an update window that begins now.'],
  Shrinking: [60, checkMoves],
  Starting: [15, 'Read kubectl logs and kubectl describe for this pod, and find the symptom in the runbook.'],
  TurningOff: [10, 'Repair the nodes of these pods, or remove the finalizers that hold them.'],
  Unschedulable: [15, 'Provide a node that fits this pod.'],
  VolumePending: [10, 'Check that the provisioner of the storage class runs, and has free space.'],
  WaitingForAddress: [
    15,
    'Install a controller that gives it an address, or choose another type of listener.',
  ],
  WaitingForRoute: [
    5,
    'Check that the proxy runs and reads this namespace, and that route.parentRef of a TLSRoute names its Gateway.',
  ],
  WaitingForCertificate: [15, 'Repair the issuer of the certificate: kubectl describe certificate.'],
  // BrokerBackup
  TakingSnapshots: [360, 'Check that a snapshot controller runs: kubectl describe volumesnapshots.'],
  // Topic and ConsumerGroup
  BrokerUnavailable: [30, checkCluster],
  Deleting: [15, checkCluster],
  DeletionBlocked: [15, checkOperator],
  DeletionRefused: [15, checkOperator],
  NotEnoughReplicas: [30, checkCluster],
  PartitionsOffline: [30, checkCluster],
  ResetWaiting: [15, 'status.members lists the workers that you must stop.'],
  StorageError: [15, checkCluster],
  Updating: [30, checkBrokers],
  // User and Schema
  FormerSecret: [10, 'Delete that Secret, or choose another secretName.'],
  WaitingForReference: [15, 'Apply or correct the Schema that it refers to.'],
  // Mirror
  Connecting: [15, checkSource],
  Promoting: [15, 'Remove the causes in status.problems, and check the brokers of both clusters.'],
  PromotionBlocked: [60, 'Remove this cause, or spec.promotion.'],
  PromotionGivenUp: [30, 'Remove this cause, or spec.promotion.'],
  SourceUnreachable: [15, checkSource],
  // Several kinds
  ClusterDeleting: [15, 'Delete this resource too, or apply the BrokerCluster again.'],
  ClusterNotFound: [15, 'Apply the BrokerCluster, or create this resource again with another clusterRef.'],
  ClusterNotReady: [30, checkCluster],
  Creating: [10, 'Remove the cause that kubectl get events or the log of the operator shows.'],
  WaitingForOwner: [10, 'Check that the operator does not keep restarting.'],
};

export interface WaitDetails extends Partial<Wait> {
  /** Time that is known to pass without progress, such as a delay of the spec. It is added to the limit. */
  readonly extraMs?: number;
}

export function waitFor(reason: WaitReason, { extraMs = 0, ...details }: WaitDetails = {}): Wait {
  const [minutes, cure] = limits[reason];
  return { limitMs: minutes * 60_000 + extraMs, cure, progress: '', ...details };
}
