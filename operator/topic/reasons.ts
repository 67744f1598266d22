/** The reasons in the conditions of a Topic. They are part of the API. */

/** A problem that the user must fix. The rest of the spec is still applied. */
export type ProblemReason =
  | 'Conflict'
  | 'NotAllowed'
  | 'LimitExceeded'
  | 'TopicIdChanged'
  | 'CannotUndelete'
  | 'PartitionsCannotShrink'
  | 'FoldNeedsDate'
  | 'FoldNeedsApproval'
  | 'TooFewBrokers'
  | 'TooFewReplicas'
  | 'InvalidConfig'
  | 'InvalidName'
  | 'TooManyPartitions'
  | 'Mirrored'
  | 'Refused';

/** The reason why the cluster has no usable address. */
export type ClusterReason = 'ClusterNotFound' | 'ClusterDeleting' | 'ClusterOff' | 'ClusterNotReady';

/** The reason why partitions take no writes. */
export type OutageReason = 'DataLost' | 'PartitionsOffline' | 'StorageError' | 'NotEnoughReplicas';

export type Reason =
  | ProblemReason
  | OutageReason
  | ClusterReason
  | 'Reconciled'
  | 'Creating'
  | 'Updating'
  | 'Paused'
  | 'WaitingForApproval'
  | 'WaitingForOwner'
  | 'BrokerUnavailable'
  | 'Deleting'
  | 'DeletionBlocked';

export interface Problem {
  readonly reason: ProblemReason;
  /** The problem and its solution. */
  readonly message: string;
}
