// The interfaces through which the service of the registry reaches the rest of the broker.

import type { RegistryCaller, RegistryRequest, RegistryResponse } from '../rules/api.ts';
import type { ChangeOutcome, RegistryChange } from '../rules/changes.ts';
import type { RegistryState } from '../rules/registry-state.ts';

export interface RegistryUnavailable {
  readonly kind: 'unavailable';
  /** A sentence for the user. */
  readonly message: string;
}

/** The topic `_schemas`, as this broker sees it. A state has only committed records. No method rejects, and each wait has a time limit. */
export interface RegistryLog {
  /** The state on this broker, or undefined until it is loaded. */
  localState(): RegistryState | undefined;
  /** Returns a state with all records that any broker had acknowledged before the call. */
  catchUp(): Promise<RegistryState | RegistryUnavailable>;
  /** Like `catchUp`, but returns `elsewhere` if another broker is the leader. The first call creates the topic. */
  leaderState(): Promise<RegistryState | 'elsewhere' | RegistryUnavailable>;
  /** Decides on the leader. Resolves when the records are committed and applied. */
  decide(change: RegistryChange): Promise<ChangeOutcome | RegistryUnavailable>;
  /** Lets the leader handle a write. */
  forward(request: RegistryRequest, caller: RegistryCaller): Promise<RegistryResponse | RegistryUnavailable>;
}

export type SubjectRight = 'Describe' | 'Write' | 'Delete' | 'AlterConfigs';

/** The access rules of the cluster. Without an authorizer, both methods return true. */
export interface RegistryRights {
  /** As in Kafka, Read, Write, Delete and Alter imply Describe. */
  onTopic(caller: RegistryCaller, right: SubjectRight, topic: string): boolean;
  mayAlterClusterConfigs(caller: RegistryCaller): boolean;
}

export interface SchemaUse {
  /** Returns a topic that has records and validates them against `subject`. Its schemas cannot be deleted permanently. */
  protectingTopic(subject: string): Promise<string | undefined>;
}
