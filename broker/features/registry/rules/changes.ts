// The commands that change the registry. The service has checked the caller's rights and parsed the schemas before it sends one.

import type { RegistryMode } from '../../../../common/admin-api/schema-registry.ts';
import type { RegistryResponse } from './api.ts';
import type { ConfigUpdate } from './bodies.ts';
import type { JsonFields } from './contracts.ts';
import type { RegistryRecord } from './records.ts';
import type { SchemaContent } from './schema-content.ts';
import type { ClientKey } from '../../../budget/client-key.ts';

/** The state that the checks of a new version have read. They ran outside of the decision, so it may have changed since then. */
export interface CheckedState {
  /** The config of the subject as JSON, with all that it inherits. */
  readonly config: string;
  readonly subjectChangedAt: number;
  readonly nextVersion: number;
  /** The offsets of the direct and indirect references, in ascending order. */
  readonly references: readonly number[];
}

export interface NewVersion {
  readonly kind: 'register';
  readonly subject: string;
  readonly content: SchemaContent;
  /** Only an import has an id. */
  readonly id: number | undefined;
  readonly version: number | undefined;
  /** Of an import: the GUID in the other registry, if that is known, and its empty metadata and rule set. */
  readonly imported?: { readonly guid: string | undefined; readonly emptyParts: JsonFields | undefined };
  /** The budget charges it for the version. */
  readonly client?: ClientKey;
  readonly checked: CheckedState;
  /** The versions with which the schema was found compatible. */
  readonly compared: readonly number[];
}

export interface VersionDeletion {
  readonly kind: 'deleteVersion';
  readonly subject: string;
  readonly version: number;
  readonly isPermanent: boolean;
}

/** Raises the highest id of every context by `count`, and at least to its reserved id. Lost records may have assigned those ids. */
export interface IdSkip {
  readonly kind: 'skipIds';
  readonly count: number;
  /** The cluster id and the sum of all jumps. The log stores it, so that this jump is made only once (`../id-jumps.ts`). */
  readonly mark: string;
  /** The highest reserved id of each context (`../id-reservations.ts`). */
  readonly reserved?: ReadonlyMap<string, number>;
}

export type RegistryChange =
  | NewVersion
  | VersionDeletion
  | { readonly kind: 'deleteSubject'; readonly subject: string; readonly isPermanent: boolean }
  | { readonly kind: 'setConfig'; readonly scope: string; readonly update: ConfigUpdate }
  | { readonly kind: 'deleteConfig'; readonly scope: string }
  | {
      readonly kind: 'setMode';
      readonly scope: string;
      readonly mode: RegistryMode;
      readonly isForced: boolean;
    }
  | {
      readonly kind: 'deleteMode';
      readonly scope: string;
      /** Their modes are deleted too. Without this list, the change is refused if the scope has no mode. */
      readonly subjects?: readonly string[];
    }
  | { readonly kind: 'deleteContext'; readonly context: string }
  | IdSkip;

/**
 * - `answered`: the change is made or refused
 * - `partial`: the change is too large for one batch. The same command continues it
 * - `outdated`: nothing is written, because the checks must run again
 */
export type ChangeOutcome =
  | { readonly kind: 'answered' | 'partial'; readonly response: RegistryResponse }
  | { readonly kind: 'outdated' };

export interface StoredId {
  readonly context: string;
  readonly id: number;
}

export interface RegistryDecision {
  /** They are appended as one batch. */
  readonly records: readonly RegistryRecord[];
  readonly response: ChangeOutcome;
  /** The id of the new version among the records. */
  readonly stored?: StoredId;
}

export const accepted = (records: readonly RegistryRecord[], body: unknown): RegistryDecision => ({
  records,
  response: { kind: 'answered', response: { status: 200, body } },
});
