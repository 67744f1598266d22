/**
 * The interface of the Topic controller to the brokers. Every call rejects with BrokersUnavailableError if no broker responds, or
 * with BrokerRefusal if the brokers reject the request. Implementations batch simultaneous calls.
 */
import type { ObjectKey } from '../runtime/kubernetes.ts';

/** The topic configuration that names the resource which manages the topic. It is not one of the user's settings. */
export const ownerConfig = 'caudal.owner';

/** The topic configuration with the wanted number of replicas. The brokers change it by themselves. */
export const replicationFactorConfig = 'caudal.replication.factor';

export interface ObservedPartition {
  readonly partition: number;
  /** Broker id of the leader; -1 if there is none. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  /** Offsets and bytes; -1 if unknown. */
  readonly startOffset: number;
  readonly endOffset: number;
  readonly sizeBytes: number;
  /** Bytes that only the bucket has, about; -1 if unknown. Missing if the leader's disk has all records. */
  readonly bucketOnlyBytes?: number;
}

export interface ObservedFold {
  readonly phase: 'Fold' | 'Drain' | 'Gone' | 'Undo';
  readonly from: number;
  readonly to: number;
  /** -1 without a date. */
  readonly drainUntilMs: number;
  readonly isReversible: boolean;
  /** The undo follows as soon as the partitions are closed. */
  readonly wantsUndo: boolean;
}

export interface FoldToForecast extends Pick<ObservedFold, 'from' | 'to' | 'drainUntilMs'> {
  readonly isRunning: boolean;
  /** Configurations that will be set before. */
  readonly configs: ReadonlyMap<string, string>;
}

/** A time is Infinity for "never". */
export interface FoldForecast {
  readonly nowMs: number;
  readonly closed: readonly { readonly partition: number; readonly emptyAtMs: number }[];
  readonly goneAtMs: number;
  readonly effects: readonly string[];
  readonly groups: readonly { readonly groupId: string; readonly isStreams: boolean }[];
}

export interface FoldChange {
  readonly count: number;
  readonly drainUntilMs: number;
  readonly approvedGroups: readonly string[];
}

export interface ObservedTopic {
  readonly topicId: string;
  /** Owner as in `owner.ts`; empty if no resource manages the topic. */
  readonly owner: string;
  /** Sorted by partition number. */
  readonly partitions: readonly ObservedPartition[];
  /** Configurations that are set on the topic itself, as the brokers return them, without the owner. */
  readonly overrides: ReadonlyMap<string, string>;
  /** The fold that has not ended. */
  readonly fold?: ObservedFold;
  /** The effective min.insync.replicas, which may be the default of the brokers. */
  readonly minInSync?: number;
  /** Partitions without a leader and without an eligible leader replica (KIP-966). Only an unclean election gives them a leader. */
  readonly lost?: readonly number[];
  /** Partitions whose leader answers with KAFKA_STORAGE_ERROR. */
  readonly unreadable?: readonly number[];
  /** The number of replicas that a reassignment adds, by partition. Only read if too few replicas seem to be in sync. */
  readonly adding?: ReadonlyMap<number, number>;
}

export interface ObservedDeletion {
  readonly topicId: string;
  readonly deletedAtMs: number;
  readonly expiresAtMs: number;
  /** Only their number is used. */
  readonly partitions?: readonly unknown[];
}

export interface Observation {
  /** Number of brokers. */
  readonly brokers: number;
  /** Undefined if the topic does not exist. */
  readonly topic: ObservedTopic | undefined;
  /** Missing if the brokers keep no deleted topic with this name. */
  readonly deleted?: {
    /** The newest deletion first. */
    readonly topics: readonly ObservedDeletion[];
    /** True if a topic that is deleted now is kept too. */
    readonly keepsDeletions: boolean;
  };
}

export interface TopicToCreate {
  readonly name: string;
  readonly partitions: number;
  /** Undefined: the default of the brokers. */
  readonly replicas: number | undefined;
  readonly config: ReadonlyMap<string, string>;
  readonly owner: string;
}

export interface ConfigurationChange {
  readonly set: ReadonlyMap<string, string>;
  /** Configurations that are reset to their default. */
  readonly unset: readonly string[];
}

export interface TopicAdmin {
  /** Returns the names of all topics. */
  names(cluster: ObjectKey): Promise<readonly string[]>;
  /** Returns the state of a topic, read after the call. */
  observe(cluster: ObjectKey, name: string): Promise<Observation>;
  /** Returns the state of many topics. Topics that could not be read are missing from the result. */
  observeAll(cluster: ObjectKey, names: readonly string[]): Promise<ReadonlyMap<string, Observation>>;
  /** Creates a topic. Rejects with TOPIC_ALREADY_EXISTS if it already exists. */
  create(cluster: ObjectKey, topic: TopicToCreate): Promise<void>;
  /** Raises the number of partitions to `count`. */
  grow(cluster: ObjectKey, name: string, count: number): Promise<void>;
  /** Begins a fold, changes its deadline, or undoes it. */
  fold(cluster: ObjectKey, name: string, change: FoldChange): Promise<void>;
  forecast(cluster: ObjectKey, name: string, fold: FoldToForecast): Promise<FoldForecast>;
  configure(cluster: ObjectKey, name: string, change: ConfigurationChange): Promise<void>;
  own(cluster: ObjectKey, name: string, owner: string): Promise<void>;
  /** Deletes the topic with this id. Resolves also if it does not exist. */
  delete(cluster: ObjectKey, topicId: string): Promise<void>;
  /** Brings a deleted topic back. Rejects with TOPIC_ALREADY_EXISTS if another topic has the name. */
  undelete(cluster: ObjectKey, topicId: string, name: string): Promise<void>;
  /** Returns the names of consumer groups that have members or committed offsets on the topic. */
  groupsOn(cluster: ObjectKey, name: string): Promise<readonly string[]>;
}
