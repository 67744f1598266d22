/**
 * The interface of the BrokerCluster controller to the brokers. Each request goes to a single broker. All calls reject with
 * BrokersUnavailableError if the broker does not respond, or with BrokerRefusal if it rejects the request.
 */
import type { BucketStatus } from '../../common/admin-api/bucket-status.ts';
import type { ClusterOverview } from '../../common/admin-api/cluster-overview.ts';
import type { RestoreProgress } from '../../common/admin-api/restore-progress.ts';
import type { DescribeBalanceResponse } from '../../common/protocol/generated/describe-balance.ts';
import type { IntegerMap } from '../api/schema.ts';
import type { KeyPair } from '../runtime/cryptography.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';

/** Address of the broker in one pod. It uses the IP address of the pod, so it never reaches a later pod with the same name. */
export interface BrokerAddress {
  /** The operator has another identity in each cluster. */
  readonly cluster: ObjectKey;
  readonly host: string;
  /** True if both ports have TLS. */
  readonly usesTls: boolean;
  /** Port of the listener for other brokers. */
  readonly kafkaPort: number;
  readonly adminPort: number;
}

export interface TlsIdentity extends KeyPair {
  /** The certificates of the authorities. */
  readonly trusted: string;
}

export interface BrokerIdentity {
  /** The broker id from its volume. */
  readonly id: number;
  /** Empty until the broker has read it from its volume. */
  readonly clusterId: string;
  readonly version: string;
  /** True if the broker reports that it is ready for clients. */
  readonly serving: boolean;
  /** The problems that the broker reports; empty if there are none. */
  readonly health: string;
  /** True if the broker reports that a restart can fix its problem. */
  readonly restartHelps: boolean;
  /** Set while the broker restores from a bucket. Releases before 0.6.0 do not report it. */
  readonly restore?: RestoreProgress;
}

/** The format of a setting's values. */
export type SettingType = 'boolean' | 'number' | 'list' | 'text';

/** A setting of a broker, with its value in each configuration layer. */
export interface Setting {
  readonly name: string;
  readonly type: SettingType;
  /** True if a change needs a restart. */
  readonly readOnly: boolean;
  /** The effective value; null if there is none. */
  readonly value: string | null;
  /** Dynamic value for this broker. The operator writes to this layer. */
  readonly altered: string | undefined;
  /** Set if that layer has a value that the broker hides, and that can be removed. */
  readonly isAlteredHidden?: true;
  /** Dynamic default for all brokers. The operator never changes it. */
  readonly alteredForAll: string | undefined;
  /** Static value from the start of the broker. */
  readonly started: string | undefined;
  /** The default; null if there is none. */
  readonly fallback: string | null;
}

export interface SettingsChange {
  readonly set: ReadonlyMap<string, string>;
  readonly remove: readonly string[];
}

export interface BrokerDisk {
  /** Size of all replicas. */
  readonly storedBytes: number;
  /** Size of the kept records, without routine ones. */
  readonly keptBytes: number;
  /** The logs of moved partitions that wait until their new replica is read back. */
  readonly leavingLogs: number;
}

/** The file system of a broker's volume. */
export interface VolumeSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** Set while the broker waits for this free space, to restore from a bucket. */
  readonly neededBytes?: number;
}

export interface BrokerAdmin {
  identity(address: BrokerAddress): Promise<BrokerIdentity>;
  /**
   * Validates settings without applying them. Returns the problems with which the broker would not start; empty if there are none.
   */
  problemsOf(address: BrokerAddress, settings: ReadonlyMap<string, string>): Promise<readonly string[]>;
  settings(address: BrokerAddress, brokerId: number): Promise<readonly Setting[]>;
  /** `brokerId` may be another broker than the one that is asked. */
  alter(address: BrokerAddress, brokerId: number, change: SettingsChange): Promise<void>;
  /** Undefined if the disk has failed. */
  disk(address: BrokerAddress): Promise<BrokerDisk | undefined>;
  /** Unlike `disk`, it lists no replicas. Undefined if the broker cannot tell. */
  space(address: BrokerAddress): Promise<VolumeSpace | undefined>;
  /** Size of the replicas of this broker that are not in sync. Unlike its disk, it grows only by copying. */
  copiedBytes(address: BrokerAddress, id: number): Promise<number>;
  bucket(address: BrokerAddress): Promise<BucketStatus>;
  overview(address: BrokerAddress): Promise<ClusterOverview>;
  /** The load and the moves of the whole cluster. Undefined if the brokers are older than release 0.5.0. */
  balance(address: BrokerAddress): Promise<DescribeBalanceResponse | undefined>;
  /**
   * Returns what would become unavailable if these brokers stopped now, but not if they stopped later or one after the other; empty if
   * nothing would. For a single broker, partitions with too few replicas do not count, since waiting does not help them.
   */
  avoidableLosses(address: BrokerAddress, brokerIds: readonly number[]): Promise<string>;
  /** Returns the first 20 partitions without a leader, as `topic-0` or `topic-0 (deleted)`. */
  offlinePartitions(address: BrokerAddress): Promise<readonly string[]>;
  /** The level of each feature that the broker knows. */
  features(address: BrokerAddress): Promise<IntegerMap>;
  /** Sets the level of a feature for the whole cluster. Returns false if it has this level already. */
  setFeatureLevel(address: BrokerAddress, name: string, level: number): Promise<boolean>;
  /** Resolves with true if the broker and a client with this identity trust each other. Never rejects. */
  accepts(address: BrokerAddress, identity: TlsIdentity): Promise<boolean>;
  /** Removes a broker that does not return from the cluster. */
  unregister(address: BrokerAddress, brokerId: number): Promise<void>;
}
